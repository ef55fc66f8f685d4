namespace Vivim.Cli.Output;

/// <summary>How commands show a number of bytes.</summary>
internal static class ByteSize
{
    public static string Of(double bytes) => Math.Abs(bytes) switch
    {
        < 1 << 10 => $"{bytes:0} B",
        < 1 << 20 => $"{bytes / (1 << 10):0.0} KiB",
        < 1 << 30 => $"{bytes / (1 << 20):0.0} MiB",
        _ => $"{bytes / (1 << 30):0.0} GiB",
    };
}
