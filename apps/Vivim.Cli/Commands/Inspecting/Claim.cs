using System.Text.Json.Serialization;
using Vivim.Protocol;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary>One thing that a proof shows, in words.</summary>
internal sealed record Claim(string Kind, bool Exists, string Text, string? Follower = null, string? Followee = null, string? Since = null)
{
    /// <summary>The author's own words: a revision's text, and then its alt texts. They are shown apart from the claim.</summary>
    public IReadOnlyList<string> Quoted { get; init; } = [];

    /// <summary>The units of a proven balance. They are text, since JSON numbers lose digits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Balance { get; init; }

    /// <summary>Says which texts a proof of a post leaves out, so that nobody takes it for the whole history.</summary>
    public static IEnumerable<string> Gaps(ProvenFacts facts) =>
        from entry in facts.File.Entries.OfType<ProofEntry.State>()
        where entry.Proof is StateProof.Existence { Key.Span: [SocialKey.PostTag, ..] }
        let id = new Hash256(entry.Proof.Key.Span[1..])
        from number in Enumerable.Range(0, (int)(facts.PostOf(id)?.Edits ?? 0) + 1)
        where !facts.File.Entries.OfType<ProofEntry.Said>().Any(said => said.Post == id && said.Revision == number)
        select $"the text of revision {number} of post {id}";

    /// <summary>The claim of one entry of a verified file.</summary>
    public static Claim Of(ProofEntry entry, ProvenFacts facts) => entry switch
    {
        ProofEntry.Included { Receipt: var receipt } => new(
            "receipt",
            Exists: true,
            $"transaction {receipt.TransactionId} is in block {receipt.Height} at {receipt.Index} with the result {receipt.CodeName}"),
        ProofEntry.Said said => OfText(said, facts),
        ProofEntry.Anchored item => new(
            "anchored", Exists: true, $"the object with the SHA-256 {item.Item} is number {item.Index + 1} of the anchor {item.Anchor}"),
        ProofEntry.State { Proof: var proof } when StateKey.IsEdge(proof.Key.Span) => OfEdge(proof),
        ProofEntry.State { Proof: { Key.Span: [GovernanceKey.BalanceTag, ..] } proof } => OfBalance(proof),
        ProofEntry.State { Proof: StateProof.Existence found } => OfValue(found.Key.Span, found.Leaf.Value.Span),
        ProofEntry.State { Proof: var proof } => new("state", Exists: false, $"there is no {StateKey.Describe(proof.Key.Span)}"),
        _ => throw new InvalidOperationException($"a proof of unknown kind {entry.GetType().Name}"),
    };

    private static Claim OfValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var name = StateKey.Describe(key);
        switch (key[0])
        {
            case SocialKey.PostTag:
                var post = PostRecord.FromBytes(value);
                var fate = post.IsDeleted ? $"deleted it at height {post.DeletionHeight}" : $"its latest revision is {post.Edits}";
                var links = (post.ReplyTo is { } parent ? $" in reply to {parent.Id}" : "")
                    + (post.Quote is { } quote ? $" {(post.IsRepost ? "reposting" : "quoting")} {quote.Id}" : "");
                return new("post", Exists: true, $"{post.Author} wrote {name}{links} at height {post.Created.Height}, and {fate}");
            case SocialKey.RevisionTag:
                var revision = Revision.FromBytes(value);
                return new("revision", Exists: true, $"{name} is {revision.Files.Document}, since height {revision.Height}");
            case SocialKey.AnchorTag:
                var (author, _, count, kind, height) = AnchorRecord.FromBytes(value);
                return new("anchor", Exists: true, $"{author} made {name} at height {height}, for {count} objects of the kind '{kind}'");
            default:
                return new("state", Exists: true, $"{name} is {Convert.ToHexStringLower(value)}");
        }
    }

    private static Claim OfText(ProofEntry.Said said, ProvenFacts facts)
    {
        var files = facts.RevisionOf(said.Post, said.Revision).Files.Attachments.Select(cid => $"has the file {cid}, and ");
        var document = facts.DocumentOf(said);
        return new("text", Exists: true, $"revision {said.Revision} of post {said.Post} {string.Concat(files)}says:")
        {
            Quoted = [.. document.ListTextsWithAlts().DefaultIfEmpty("")],
        };
    }

    private static Claim OfBalance(StateProof proof)
    {
        var units = TokenAmount.FromState((proof as StateProof.Existence)?.Leaf.Value.ToArray());
        return new("balance", Exists: units > 0, $"the {StateKey.Describe(proof.Key.Span)} is {TokenAmount.Format(units)}")
        {
            Balance = $"{units}",
        };
    }

    private static Claim OfEdge(StateProof proof)
    {
        var (follower, followee) = StateKey.ParseEdge(proof.Key.Span);
        if (proof is not StateProof.Existence existence)
            return new("follow", Exists: false, $"{follower} does not follow {followee}", $"{follower}", $"{followee}");
        var since = EdgeRecord.FromBytes(existence.Leaf.Value.Span).Since;
        return new("follow", Exists: true, $"{follower} follows {followee} since {since}", $"{follower}", $"{followee}", $"{since}");
    }
}
