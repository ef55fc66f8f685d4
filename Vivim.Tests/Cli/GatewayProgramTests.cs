using Vivim.Cli.Gateway;
using Vivim.Cli.Output;

namespace Vivim.Tests.Cli;

/// <summary>Where the command line finds the gateway. Vivim.Tests/scripts/package.sh runs the real packages.</summary>
public sealed class GatewayProgramTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    private string CliFolder => folder.PathOf("Vivim.Cli/edit/");

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("Vivim.Gateway", "Vivim.Gateway.dll", "System.Private.CoreLib.dll")]
    [InlineData("Vivim.Gateway.dll", "Vivim.Gateway")]
    [InlineData("node/Vivim.Gateway.dll", "../../Vivim.Gateway/edit/Vivim.Gateway.dll")]
    [InlineData("../../Vivim.Gateway/edit/Vivim.Gateway.dll", "../../Vivim.Gateway/release/Vivim.Gateway.dll")]
    public void It_prefers_the_gateway_that_was_built_with_it(string expected, params string[] others)
    {
        foreach (var path in others.Append(expected).Select(file => Path.GetFullPath(file, CliFolder)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "");
        }

        Assert.Equal(Path.GetFullPath(expected, CliFolder), GatewayProgram.Find(CliFolder));
    }

    [Fact]
    public void A_missing_gateway_has_its_own_reason() =>
        Assert.Equal("GATEWAY_NOT_FOUND", Assert.Throws<CommandFailedException>(() => GatewayProgram.Find(CliFolder)).Reason);
}
