using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Vivim.Benchmarks.Ageing;

/// <summary>
/// Runs inside the node, which so needs no code for this test. It writes the live heap after a full collection into a
/// file, and leaks memory and handles if asked to.
/// </summary>
internal static class HeapProbe
{
    private const string FileVariable = "AGEING_HEAP_FILE";
    private const string LeakVariable = "AGEING_LEAK";
    private const int CollectEverySeconds = 10;
    private const int LeakedBytesPerSecond = 64 << 10;

    /// <summary>Returns the environment in which a node runs the probe.</summary>
    public static Dictionary<string, string> CreateEnvironment(string file, bool leaks) => new()
    {
        ["DOTNET_STARTUP_HOOKS"] = typeof(HeapProbe).Assembly.Location,
        [FileVariable] = file,
        [LeakVariable] = leaks ? "1" : "",
    };

    public static long Read(string file) => long.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture);

    public static void Start() => new Thread(Run) { IsBackground = true }.Start();

    private static void Run()
    {
        var file = Environment.GetEnvironmentVariable(FileVariable)!;
        var leaks = Environment.GetEnvironmentVariable(LeakVariable) == "1";
        List<byte[]> memory = [];
        List<SafeFileHandle> handles = [];
        for (var second = 0; ; second++)
        {
            if (second % CollectEverySeconds == 0)
            {
                GC.Collect();
                var heap = GC.GetGCMemoryInfo(GCKind.FullBlocking);
                File.WriteAllText($"{file}.new", $"{heap.HeapSizeBytes - heap.FragmentedBytes}");
                File.Move($"{file}.new", file, overwrite: true);
            }

            if (leaks)
            {
                memory.Add(new byte[LeakedBytesPerSecond]);
                handles.Add(File.OpenHandle(typeof(HeapProbe).Assembly.Location));
            }

            Thread.Sleep(TimeSpan.FromSeconds(1));
        }
    }
}
