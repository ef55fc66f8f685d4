import { describe } from "../../node/errors.ts";

/** Shows nothing without an error. */
export const Problem = ({ error }: { error: unknown }) =>
  error !== undefined && <p role="alert" className="text-sm text-destructive">{describe(error)}</p>;
