namespace Vivim.Cli.Output;

/// <summary>How commands show a point in time.</summary>
internal static class UtcTime
{
    /// <param name="milliseconds">Since 1970 (UTC).</param>
    public static string Of(long milliseconds) => $"{DateTimeOffset.FromUnixTimeMilliseconds(milliseconds):yyyy-MM-dd HH:mm:ss} UTC";
}
