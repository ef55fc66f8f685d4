using Vivim.Cli.Output;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>Follows a listing that must be read whole, and refuses a node that never ends it.</summary>
/// <param name="items">What is listed, in the plural.</param>
internal sealed class PageTokens(string items)
{
    private const int MaxPages = 20_000;

    private readonly HashSet<string> seen = [];

    /// <summary>Of the next page. Empty for the first.</summary>
    public string Token { get; private set; } = "";

    public bool HasMore => Token.Length > 0;

    /// <exception cref="CommandFailedException">LIST_ENDLESS.</exception>
    public void MoveTo(string token)
    {
        Token = token;
        if (seen.Add(token) && seen.Count <= MaxPages) return;
        throw new CommandFailedException("LIST_ENDLESS", $"the node's list of your {items} does not end: use another node");
    }
}
