/**
 * Finds the stacks and seed files of CDK, Amplify and Serverless Framework projects. It only reads
 * files: it runs no code of a project and calls no service. Start at {@link
 * dev.stator.deploy.init.project.Projects}.
 */
@NullMarked
package dev.stator.deploy.init.project;

import org.jspecify.annotations.NullMarked;
