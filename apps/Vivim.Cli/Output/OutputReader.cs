using System.Runtime.InteropServices;

namespace Vivim.Cli.Output;

/// <summary>
/// Notices when nobody reads the standard output any more, as after <c>vivim events --watch | head -n 1</c>. The runtime says nothing of
/// that: it drops what is written to such a pipe, and a command that waits for the next event would wait for ever.
/// </summary>
internal static partial class OutputReader
{
    private const int StandardOutput = 1;
    private const int NoLimit = -1;
    private const int Interrupted = 4;

    /// <summary>What <c>poll</c> tells unasked: the other end of a pipe is closed, or a terminal has hung up.</summary>
    private const short Closed = 0x08 | 0x10;

    /// <summary>Begins to watch.</summary>
    /// <returns>Cancelled when the reader has gone. Never cancelled where the output is a file, and on Windows.</returns>
    public static CancellationToken Watch()
    {
        if (OperatingSystem.IsWindows()) return CancellationToken.None;
        // Both live as long as the process.
        var gone = new CancellationTokenSource();
        new Thread(() => Wait(gone)) { IsBackground = true, Name = "reader of the output" }.Start();
        return gone.Token;
    }

    private static void Wait(CancellationTokenSource gone)
    {
        var output = new Descriptor { Number = StandardOutput };
        int found;
        do
        {
            found = Poll(ref output, 1, NoLimit);
        }
        while (found < 0 && Marshal.GetLastPInvokeError() == Interrupted);
        if (found > 0 && (output.Found & Closed) != 0) gone.Cancel();
    }

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Poll(ref Descriptor descriptor, nuint count, int limit);

    /// <summary>What is used of <c>struct pollfd</c> (poll(2)). Nothing is asked for.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 8)]
    private struct Descriptor
    {
        [FieldOffset(0)]
        public int Number;

        [FieldOffset(6)]
        public short Found;
    }
}
