namespace Vivim.Tests;

/// <summary>An empty folder that goes with the test.</summary>
/// <param name="isInMemory">For a test that syncs small files very often. It holds only where the system has such a place.</param>
internal sealed class TemporaryFolder(bool isInMemory = false) : IDisposable
{
    private const string Memory = "/dev/shm";

    private readonly DirectoryInfo folder = isInMemory && Directory.Exists(Memory)
        ? Directory.CreateDirectory(Path.Combine(Memory, $"vivim-test-{Guid.NewGuid():N}"))
        : Directory.CreateTempSubdirectory("vivim-test-");

    public string PathOf(string name) => Path.Combine(folder.FullName, name);

    public void Dispose() => folder.Delete(recursive: true);
}
