import type { JSX } from 'preact';
import { useSession } from '../app/session';
import { Button, CopyButton } from '../ui';
import { cliCommand, type Service } from './cliCommand';

interface CopyAsCliProps {
  service: Service;
  /** The API's name of the operation, such as `CreateTable`. */
  operation: string;
  /** The request as it is sent, or a list for one command each. Undefined disables the button. */
  request: object | object[] | undefined;
}

const LABEL = 'Copy as AWS CLI command';

/** A button that copies an API request as an AWS CLI command for this router. */
export function CopyAsCli({ service, operation, request }: CopyAsCliProps): JSX.Element {
  const { region } = useSession();
  if (!request) {
    return (
      <Button small icon="copy" disabled>
        {LABEL}
      </Button>
    );
  }
  const commands = () => {
    const endpoint = new URL('.', location.href).href.replace(/\/$/, '');
    return [request]
      .flat()
      .map((each) => cliCommand({ service, operation, request: each, endpoint, region }))
      .join('\n');
  };
  return <CopyButton label={LABEL} text={commands} />;
}
