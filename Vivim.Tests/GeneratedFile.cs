using System.Runtime.CompilerServices;

namespace Vivim.Tests;

/// <summary>A committed file that is generated from the code.</summary>
internal static class GeneratedFile
{
    /// <summary>Fails if the file has other content. With UPDATE_GENERATED=1, writes the file instead.</summary>
    public static void AssertCurrent(string path, string generated, [CallerFilePath] string testFile = "")
    {
        if (Environment.GetEnvironmentVariable("UPDATE_GENERATED") == "1") File.WriteAllText(path, generated);

        Assert.True(
            File.ReadAllText(path) == generated,
            $"{path} is out of date. Run: UPDATE_GENERATED=1 ./test.sh {Path.GetFileNameWithoutExtension(testFile)}");
    }
}
