namespace Vivim.Protocol;

/// <summary>
/// Spells enum members for command-line values, metric labels and the status page: <c>BackedOff</c> becomes <c>backed-off</c>.
/// </summary>
public static class KebabCase
{
    /// <summary>Converts a name in Pascal case: <c>NonceStale</c> becomes <c>nonce-stale</c>.</summary>
    public static string Of(string pascalCase) => UpperSnakeCase.Of(pascalCase).ToLowerInvariant().Replace('_', '-');
}
