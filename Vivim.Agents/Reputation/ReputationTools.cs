using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>The tools with which one agent reads reputation, and labels the members of rings.</summary>
internal sealed class ReputationTools(AgentLabeler labeler, ReputationQueries reputation)
{
    public const string ExplainReputation = "explain_reputation";
    public const string ListRings = "list_rings";
    public const string LabelAccounts = "label_accounts";
    public const string UnlabelAccounts = "unlabel_accounts";
    public const string LabelValue = "fake-account";

    /// <summary>The tools that an operator can grant to other agents.</summary>
    public static readonly IReadOnlyList<string> Names = [ListRings, ExplainReputation, LabelAccounts, UnlabelAccounts];

    /// <summary>The most accounts of one call, and so of one approval.</summary>
    public const int MaxAccounts = 50;

    private const string Reason = "belongs to a group of accounts that follow each other, and that few others follow";
    private const string DidPattern = "did:vivim:b[a-z2-7]{52}";

    /// <summary>Keeps the answers short enough for a model.</summary>
    private const int MaxListed = 5;

    private static readonly JsonElement NoArguments =
        JsonElement.Parse("""{"type":"object","properties":{},"additionalProperties":false}""");

    private static readonly JsonElement OneAccount = CreateSchema("account", $"^{DidPattern}$");

    /// <summary>A string with spaces instead of an array, because a task can bind only strings.</summary>
    private static readonly JsonElement ManyAccounts =
        CreateSchema("accounts", $"^{DidPattern}( {DidPattern}){{0,{MaxAccounts - 1}}}$");

    public IEnumerable<Tool> Create()
    {
        yield return new Tool(
            ExplainReputation,
            "Returns an account's score and its standing here, with the follows, replies and labels behind them.",
            OneAccount,
            Explain)
        {
            Effect = ToolEffect.None,
            IsIdempotent = true,
        };
        yield return new Tool(ListRings, "Lists the suspected rings of fake accounts.", NoArguments, List)
        {
            Effect = ToolEffect.None,
            IsIdempotent = true,
        };
        yield return new Tool(
            LabelAccounts, "Labels members of a ring as fake, which hides their posts.", ManyAccounts, Label)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            Opposite = UnlabelAccounts,
            Undo = (arguments, _) => Proposal.CreateCall(UnlabelAccounts, arguments),
        };
        yield return new Tool(UnlabelAccounts, "Lifts this agent's label from accounts.", ManyAccounts, Unlabel)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            Undo = (arguments, _) => Proposal.CreateCall(LabelAccounts, arguments),
        };
    }

    private static JsonElement CreateSchema(string name, string pattern) => JsonElement.Parse($$"""
        {
          "type": "object",
          "properties": { "{{name}}": { "type": "string", "pattern": "{{pattern}}" } },
          "required": ["{{name}}"],
          "additionalProperties": false
        }
        """);

    private static Did[] ParseAccounts(JsonElement argument) => Array.ConvertAll(
        $"{argument}".Split(' '),
        text => Did.TryParse(text, out var did) ? did : throw new NothingDoneException($"{text} is not a DID"));

    private async Task<string> Explain(JsonElement arguments, string key, CancellationToken cancellation) =>
        $"{await reputation.Explain(ParseAccounts(arguments.GetProperty("account"))[0], MaxListed, cancellation)}";

    private async Task<string> List(JsonElement arguments, string key, CancellationToken cancellation) =>
        $"{await reputation.ListRings(MaxListed, cancellation)}";

    /// <summary>Skips the accounts that are in no ring by now, because an approval can come much later.</summary>
    private async Task<string> Label(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var accounts = ParseAccounts(arguments.GetProperty("accounts"));
        var members = await reputation.KeepRingMembers(accounts, cancellation);
        await labeler.Label(members.ConvertAll(did => did.Identifier), LabelValue, Reason, policyVersion: 1, cancellation);
        return JsonSerializer.Serialize(new { labeled = members.Count, inNoRing = accounts.Length - members.Count });
    }

    private async Task<string> Unlabel(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var accounts = ParseAccounts(arguments.GetProperty("accounts"));
        await labeler.Unlabel(Array.ConvertAll(accounts, did => did.Identifier), LabelValue, cancellation);
        return JsonSerializer.Serialize(new { unlabeled = accounts.Length });
    }
}
