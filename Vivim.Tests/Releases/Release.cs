using Vivim.Faults.Postgres;

namespace Vivim.Tests.Releases;

/// <summary>The programs of a release, as tests/release.sh has built them.</summary>
internal sealed class Release(string commit)
{
    public static Release First { get; } = new("9fd30ea");

    public static Release Second { get; } = new("e290383");

    public static Release Latest { get; } = new("b4d60a0c");

    public string Gateway => Repository.PathOf("artifacts", "releases", commit, "Vivim.Gateway", "Vivim.Gateway.dll");

    public string Cli => Repository.PathOf("artifacts", "releases", commit, "Vivim.Cli", "vivim.dll");

    /// <summary>Every setting of the release, with its default.</summary>
    public string Settings => Path.Combine(Path.GetDirectoryName(Gateway)!, "hocon", "vivim.conf");

    /// <summary>Why its tests are skipped, or null.</summary>
    public string? Missing => File.Exists(Gateway) ? null : $"it needs the release: run tests/release.sh build {commit}";
}

/// <summary>A test that runs the latest <see cref="Release"/>.</summary>
internal sealed class ReleaseFactAttribute : FactAttribute
{
    public ReleaseFactAttribute(bool needsPostgres = false) =>
        Skip = Release.Latest.Missing ?? (needsPostgres ? PostgresServer.Missing : null);
}

/// <summary>A test that runs a <see cref="Release"/> before the latest.</summary>
internal sealed class OlderReleaseFactAttribute : FactAttribute
{
    public OlderReleaseFactAttribute(bool needsPostgres = false) =>
        Skip = Release.First.Missing ?? Release.Second.Missing ?? (needsPostgres ? PostgresServer.Missing : null);
}
