using System.Text;
using Vivim.Faults.Processes;
using Vivim.Protocol;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>Builds a release after this one: the node's program with a higher version, and one more migration.</summary>
internal static class NextBuild
{
    public const string MigrationSql =
        "ALTER TABLE resident ADD COLUMN motto TEXT NOT NULL DEFAULT ''; CREATE TABLE resident_motto (motto TEXT)";

    private const string Project = "Vivim.Social";

    public static string Version { get; } = $"9{ProgramVersion.Number[1..]}";

    /// <returns>The path of its Vivim.Gateway.dll.</returns>
    public static async Task<string> CreateAsync(string folder)
    {
        var program = Path.Combine(folder, "program");
        var source = Path.Combine(folder, "source");
        Directory.CreateDirectory(folder);
        await SystemProgram.RunAsync(["cp", "-r", Path.GetDirectoryName(NodeProcess.Assembly)!, program]);
        await SystemProgram.RunAsync(["cp", "-r", Repository.PathOf(Project), source]);
        StampVersion(Path.Combine(program, "Vivim.Protocol.dll"));
        AppendMigration(Path.Combine(source, "Residents", "ResidentData.cs"));

        // This checkout's build has generated the classes of the project's protos.
        var generated = Repository.PathOf("artifacts", "obj", Project, new DirectoryInfo(AppContext.BaseDirectory).Name, "vivim");
        await File.WriteAllTextAsync(Path.Combine(source, $"{Project}.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net{Environment.Version.Major}.0</TargetFramework>
                <Version>{Version}</Version>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <RunAnalyzers>false</RunAnalyzers>
              </PropertyGroup>
              <ItemGroup>
                <Compile Include="{generated}/**/*.cs" />
                <FrameworkReference Include="Microsoft.AspNetCore.App" />
                <Reference Include="{program}/*.dll" Exclude="{program}/{Project}.dll;{program}/System.Linq.*" Private="false" />
              </ItemGroup>
            </Project>
            """);
        var output = Path.Combine(folder, "output");
        await SystemProgram.RunAsync(["dotnet", "build", source, "--output", output, "--disable-build-servers"]);
        File.Copy(Path.Combine(output, $"{Project}.dll"), Path.Combine(program, $"{Project}.dll"), overwrite: true);
        return Path.Combine(program, "Vivim.Gateway.dll");
    }

    private static void AppendMigration(string path)
    {
        const string Declaration = "public static readonly Schema Schema =";
        var code = File.ReadAllText(path);
        Assert.Contains(Declaration, code, StringComparison.Ordinal);
        var extended = $$"""
            public static Schema Schema =>
                new([.. Former.Migrations, new Migration(Former.Version + 1, "{{MigrationSql}}") { IsAdditive = true }]);
            private static readonly Schema Former =
            """;
        File.WriteAllText(path, code.Replace(Declaration, extended, StringComparison.Ordinal));
    }

    /// <summary>Overwrites the version attribute's value. Compiling all protos again for it would take a minute.</summary>
    private static void StampVersion(string path)
    {
        var bytes = File.ReadAllBytes(path);
        var offset = bytes.AsSpan().IndexOf(EncodeAttribute(ProgramVersion.Number));
        EncodeAttribute(Version).CopyTo(bytes, offset);
        File.WriteAllBytes(path, bytes);

        static byte[] EncodeAttribute(string text) => [1, 0, (byte)text.Length, .. Encoding.UTF8.GetBytes(text), 0, 0];
    }
}
