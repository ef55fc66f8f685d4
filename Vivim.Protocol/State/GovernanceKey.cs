using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.State;

/// <summary>The state keys of tokens and governance (docs/spec/governance.md).</summary>
public static class GovernanceKey
{
    /// <summary>The first byte of a balance's key.</summary>
    public const byte BalanceTag = (byte)'b';

    /// <summary>The first byte of a proposal's key.</summary>
    public const byte ProposalTag = (byte)'Q';

    private const byte ContentTag = (byte)'C';
    private const byte ElectorateTag = (byte)'E';
    private const byte VoterTag = (byte)'V';
    private const byte SignalTag = (byte)'S';
    private const byte AllocationTag = (byte)'T';

    /// <summary>The supply, the treasury and its spending. Absent until the chain has tokens.</summary>
    public static readonly byte[] Treasury = [(byte)'t'];

    /// <summary>The parameters of governance. Absent until the chain has tokens.</summary>
    public static readonly byte[] Parameters = [(byte)'G'];

    /// <summary>The number of proposals, and those that are open.</summary>
    public static readonly byte[] ProposalIndex = [(byte)'q'];

    /// <summary>The parameter changes that await their heights.</summary>
    public static readonly byte[] ScheduledChanges = [(byte)'h'];

    /// <summary>The upgrade that awaits its height.</summary>
    public static readonly byte[] Upgrade = [(byte)'U'];

    /// <summary>The ids of the latest executed proposals that address operators.</summary>
    public static readonly byte[] Orders = [(byte)'W'];

    /// <summary>The units of a DID: u64. Absent if it has none.</summary>
    public static byte[] Balance(in Did did) => [BalanceTag, (byte)did.Method, .. did.Identifier.Bytes];

    /// <summary>A proposal's stage, thresholds, times and sums of votes.</summary>
    public static byte[] Proposal(ulong id) => Numbered(ProposalTag, id);

    /// <summary>A proposal's <c>SubmitProposal</c> message, as its proposer has signed it.</summary>
    public static byte[] Content(ulong id) => Numbered(ContentTag, id);

    /// <summary>The list of the DIDs that may vote on a proposal.</summary>
    public static byte[] Electorate(ulong id) => Numbered(ElectorateTag, id);

    /// <summary>An elector's weight and choice.</summary>
    public static byte[] Elector(ulong id, in Did did) => [.. Electorate(id), (byte)did.Method, .. did.Identifier.Bytes];

    /// <summary>The DID that may vote for a validator.</summary>
    public static byte[] Voter(in PublicKey validator) => [VoterTag, .. validator.Bytes];

    /// <summary>The rules-version that a validator has last signalled: u32.</summary>
    public static byte[] Signal(in PublicKey validator) => [SignalTag, .. validator.Bytes];

    /// <summary>The hash of the first allocation that an authority has last approved.</summary>
    public static byte[] AllocationApproval(in PublicKey authority) => [AllocationTag, .. authority.Bytes];

    private static byte[] Numbered(byte tag, ulong id) => new CanonicalWriter(9).U8(tag).U64(id).ToArray();
}
