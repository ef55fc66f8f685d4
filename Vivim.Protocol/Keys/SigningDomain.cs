using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Keys;

/// <summary>
/// The purpose of a signature.
/// A signature covers <c>u16 length, domain, u16 length, chain id, body</c>, so nobody can reuse it for another purpose or chain.
/// </summary>
public sealed class SigningDomain
{
    /// <summary>For the protobuf body of a transaction.</summary>
    public static readonly SigningDomain Transaction = new("vivim/transaction/v1");

    /// <summary>For a proposer's choice of a block in a round.</summary>
    public static readonly SigningDomain Proposal = new("vivim/proposal/v1");

    /// <summary>For prevotes and precommits, and so for certificates.</summary>
    public static readonly SigningDomain Vote = new("vivim/vote/v1");

    /// <summary>For a validator's word that a peer speaks for it (docs/spec/operators.md).</summary>
    public static readonly SigningDomain Delegation = new("vivim/delegation/v1");

    /// <summary>For an operator's entry in the founding of a network (docs/spec/files.md).</summary>
    public static readonly SigningDomain GenesisEntry = new("vivim/genesis-entry/v1");

    /// <summary>For a validator's agreement to a genesis (docs/spec/files.md).</summary>
    public static readonly SigningDomain Genesis = new("vivim/genesis/v1");

    /// <summary>For the token that tells a node who calls (docs/spec/tokens.md).</summary>
    public static readonly SigningDomain CallerToken = new("vivim/caller-token/v1");

    /// <summary>For a key's consent to sign for an identity (docs/spec/keys.md).</summary>
    public static readonly SigningDomain KeyConsent = new("vivim/key-consent/v1");

    /// <summary>For a friend request (docs/spec/friends.md).</summary>
    public static readonly SigningDomain FriendConsent = new("vivim/friend-consent/v1");

    /// <summary>For an agent's vote on a critical decision (docs/spec/decision-log.md).</summary>
    public static readonly SigningDomain AgentVote = new("vivim/agent-vote/v1");

    /// <summary>For what an operator's agent reports in a validator's name (docs/spec/sightings.md).</summary>
    public static readonly SigningDomain Sightings = new("vivim/sightings/v1");

    /// <summary>For an entry of a circle's log (docs/spec/messages.md).</summary>
    public static readonly SigningDomain CircleEntry = new("vivim/circle-entry/v1");

    /// <summary>For a key's word that an MLS leaf speaks for it (docs/spec/messages.md).</summary>
    public static readonly SigningDomain LeafCredential = new("vivim/leaf-credential/v1");

    /// <summary>For a cluster's word that a peer speaks for its circles and mailboxes (docs/spec/messages.md).</summary>
    public static readonly SigningDomain HomePeer = new("vivim/home-peer/v1");

    /// <summary>For a person's vote in a poll (docs/spec/messages.md).</summary>
    public static readonly SigningDomain PollVote = new("vivim/poll-vote/v1");

    /// <summary>For an author's word on a private message, which a report can show (docs/spec/messages.md).</summary>
    public static readonly SigningDomain MessageProof = new("vivim/message-proof/v1");

    /// <summary>For a person's approval of an assistant's tool call (docs/spec/chat.md).</summary>
    public static readonly SigningDomain ToolApproval = new("vivim/tool-approval/v1");

    /// <summary>For a validator's consent to the operator of its candidate (docs/spec/stake.md).</summary>
    public static readonly SigningDomain OperatorConsent = new("vivim/operator-consent/v1");

    /// <summary>For a key's word that a person holds it (docs/spec/trust.md).</summary>
    public static readonly SigningDomain KeyLink = new("vivim/key-link/v1");

    /// <summary>For an operation of a person's private logs (docs/spec/sync.md).</summary>
    public static readonly SigningDomain SyncOperation = new("vivim/sync-operation/v1");

    /// <summary>For the encrypted messages in an export of an account (docs/spec/export.md).</summary>
    public static readonly SigningDomain HistoryExport = new("vivim/history-export/v1");

    private SigningDomain(string name) => Name = name;

    /// <summary>The text that begins every frame, e.g. <c>vivim/vote/v1</c>.</summary>
    public string Name { get; }

    /// <summary>The exact bytes to sign or verify for <paramref name="body"/> on the chain <paramref name="chainId"/>.</summary>
    public byte[] Frame(string chainId, ReadOnlySpan<byte> body) =>
        WriteFrame(new CanonicalWriter(Name.Length + chainId.Length + body.Length + 4), chainId, body).ToArray();

    /// <summary>Writes a <see cref="Frame"/>.</summary>
    internal CanonicalWriter WriteFrame(CanonicalWriter writer, string chainId, ReadOnlySpan<byte> body) =>
        writer.Text(Name).Text(chainId).Raw(body);
}
