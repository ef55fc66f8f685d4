using System.CommandLine;
using System.CommandLine.Parsing;
using Vivim.Cli.Usage;
using Vivim.Client;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Commands;

/// <summary>The options every command has.</summary>
internal static class GlobalOptions
{
    private const string DefaultKey = "default";
    private const string HasUser = "a node's address has no user and no password: leave out what stands before the @";

    public static readonly Option<bool> Json = new("--json")
    {
        Description = "Print JSON: one object, or one a line for streams",
        Recursive = true,
    };

    public static readonly Option<Uri[]> Node = new("--node")
    {
        Description = "The node's gRPC address, or several of one cluster between commas (environment: VIVIM_NODE)",
        HelpName = "URI",
        Recursive = true,
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = static result => ParseNodes(result.Tokens[0].Value, result),
        DefaultValueFactory = NodeOfEnvironment,
    };

    public static readonly Option<string> Key = new("--key")
    {
        Description = "The key to act with: its name, or the path of a key file (environment: VIVIM_KEY)",
        HelpName = "NAME|FILE",
        Recursive = true,
        DefaultValueFactory = static _ => KeyOfEnvironment ?? DefaultKey,
    };

    /// <summary>What VIVIM_KEY names; null where it is not set.</summary>
    public static string? KeyOfEnvironment =>
        EnvironmentText.Read("VIVIM_KEY") is { } name ? PathArguments.ExpandHome(name) : null;

    /// <summary>Reads a node's address, or adds an error to the result.</summary>
    public static Uri? ParseNode(ArgumentResult result) => ParseNode(result.Tokens[0].Value, result);

    private static Uri[] NodeOfEnvironment(ArgumentResult result) =>
        EnvironmentText.Read("VIVIM_NODE") is { } text
            ? ParseNodes(text, result) ?? [VivimClient.DefaultNode]
            : [VivimClient.DefaultNode];

    private static Uri[]? ParseNodes(string text, ArgumentResult result)
    {
        // A comma may be inside a password, no part of which may be quoted.
        if (text.Contains('@', StringComparison.Ordinal) && text.Contains(',', StringComparison.Ordinal))
        {
            result.AddError(HasUser);
            return null;
        }

        var nodes = new List<Uri>();
        foreach (var address in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (ParseNode(address, result) is not { } node) return null;
            nodes.Add(node);
        }

        return [.. nodes];
    }

    private static Uri? ParseNode(string text, ArgumentResult result)
    {
        var isAddress = HostName.TryParseUrl(text, out var uri)
            && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps);
        if (isAddress && uri!.UserInfo.Length == 0) return uri;
        if (isAddress)
        {
            // Not quoted: it would be in every log that keeps what this prints.
            result.AddError(HasUser);
            return null;
        }

        result.AddError($"'{text}' is not a node's address: write e.g. {VivimClient.DefaultNode.OriginalString}");
        return null;
    }
}
