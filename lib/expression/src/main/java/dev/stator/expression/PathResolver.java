package dev.stator.expression;

import dev.stator.expression.Syntax.Mistake;
import dev.stator.expression.Syntax.Path;
import dev.stator.expression.Syntax.Piece;
import dev.stator.model.capacity.Limits;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.AttributePath.Step;
import java.util.ArrayList;

/** Substitutes attribute names into paths. */
record PathResolver(Placeholders placeholders) {
  AttributePath resolve(Path path) {
    if (path.pieces().size() > Limits.NESTING_LEVELS_MAX) {
      throw new ExpressionException(
          "The document path has too many nesting levels; nesting levels: " + path.pieces().size());
    }
    var steps = new ArrayList<Step>(path.pieces().size());
    for (var piece : path.pieces()) {
      steps.add(
          switch (piece) {
            case Piece.Name(var name) -> new AttributePath.Name(name);
            case Piece.NamePlaceholder(var placeholder) ->
                new AttributePath.Name(placeholders.name(placeholder));
            case Piece.Position(int position) -> new AttributePath.Index(position);
            case Mistake(var message) -> throw new ExpressionException(message);
          });
    }
    return new AttributePath(steps);
  }
}
