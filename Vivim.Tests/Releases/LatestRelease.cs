namespace Vivim.Tests.Releases;

/// <summary>The programs of the latest release, as Vivim.Tests/scripts/release.sh has built them. Only soak tests run them.</summary>
internal static class LatestRelease
{
    public static string Version => Changelog.Current.LatestRelease;

    public static string Gateway => PathOf("Vivim.Gateway", "Vivim.Gateway.dll");

    public static string Cli => PathOf("Vivim.Cli", "vivim.dll");

    public static string TypeScriptApi => PathOf("client.api.md");

    /// <summary>Skips the running test if they are not built.</summary>
    public static void Require() =>
        Assert.SkipUnless(File.Exists(Gateway), $"it needs the release: run Vivim.Tests/scripts/release.sh build {Version}");

    private static string PathOf(params string[] names) => Repository.PathOf(["artifacts", "releases", Version, .. names]);
}
