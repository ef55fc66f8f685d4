namespace Vivim.Cli.Mcp;

/// <summary>A server's entry in the file <c>mcp.json</c>, as most AI clients read it.</summary>
internal static class ClientConfiguration
{
    public const string TokenVariable = "VIVIM_MCP_TOKEN";

    /// <summary>For a client that calls the node itself.</summary>
    public static object ForHttp(string url, string token) =>
        Wrap(new { type = "http", url, headers = new Dictionary<string, string> { ["Authorization"] = $"Bearer {token}" } });

    /// <summary>
    /// For a client that starts a command. It has neither our folder nor our PATH, so paths are absolute.
    /// </summary>
    public static object ForStdio(string url, string token)
    {
        var program = Environment.ProcessPath ?? "vivim";
        string[] assembly = Path.GetFileNameWithoutExtension(program) == "dotnet"
            ? [Path.Combine(AppContext.BaseDirectory, "vivim.dll")]
            : [];
        string[] args = [.. assembly, "mcp", "stdio", "--url", url];
        return Wrap(new { command = program, args, env = new Dictionary<string, string> { [TokenVariable] = token } });
    }

    private static object Wrap(object server) => new { mcpServers = new { vivim = server } };
}
