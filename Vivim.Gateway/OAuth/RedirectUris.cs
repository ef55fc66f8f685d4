namespace Vivim.Gateway.OAuth;

/// <summary>Where a browser may carry an authorization code: to HTTPS, or to its own machine.</summary>
internal static class RedirectUris
{
    private const int MaxLength = 512;

    /// <summary>
    /// Parses a URL that browsers and .NET read alike: printable ASCII, without a user, fragment or backslash.
    /// </summary>
    /// <returns>Null for any other text.</returns>
    public static Uri? ParseStrictly(string text) =>
        text.Length <= MaxLength
        && !text.AsSpan().ContainsAnyExceptInRange('!', '~')
        && !text.AsSpan().ContainsAny('#', '\\')
        && Uri.TryCreate(text, UriKind.Absolute, out var uri)
        && text.StartsWith($"{uri.Scheme}://{uri.Host}", StringComparison.OrdinalIgnoreCase)
        && uri.UserInfo.Length == 0
            ? uri
            : null;

    /// <summary>Whether a client may register a URI.</summary>
    public static bool IsAllowed(string text) =>
        ParseStrictly(text) is { } uri && (uri.Scheme == "https" || IsLoopback(uri));

    /// <summary>
    /// Compares exactly, but for the port at loopback, which a native client picks anew (RFC 8252 §7.3).
    /// </summary>
    public static bool Matches(string registered, string requested) => registered == requested
        || (RemoveLoopbackPort(registered) is { } portless && portless == RemoveLoopbackPort(requested));

    private static bool IsLoopback(Uri uri) => uri is { Scheme: "http", Host: "localhost" or "127.0.0.1" or "[::1]" };

    private static string? RemoveLoopbackPort(string text)
    {
        if (ParseStrictly(text) is not { } uri || !IsLoopback(uri)) return null;
        var origin = $"http://{uri.Host}";
        var rest = text.AsSpan(origin.Length);
        return string.Concat(origin, rest.StartsWith(':') ? rest[1..].TrimStart("0123456789") : rest);
    }
}
