namespace Vivim.Protocol.Input;

/// <summary>
/// Expands a path's leading <c>~</c> where no shell has done so: in a file, in quotes, or after <c>=</c>.
/// </summary>
public static class HomePath
{
    /// <summary>Returns any other text unchanged. So it does if the user has no home folder.</summary>
    public static string Expand(string path, string? home) =>
        !string.IsNullOrEmpty(home) && path is "~" or ['~', '/' or '\\', ..] ? home + path[1..] : path;
}
