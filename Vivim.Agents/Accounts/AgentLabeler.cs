using System.Text;
using System.Text.Unicode;
using Google.Protobuf;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Accounts;

/// <summary>Reads and writes one agent's labels on the chain. Repeating a write changes nothing.</summary>
internal sealed class AgentLabeler(IChain chain, AgentContext agent, TimeProvider clock)
{
    private const string Caller = "agents";
    private const int MaxReasonBytes = 200;

    /// <summary>How long a tool should allow for a write, which may include the agent's registration.</summary>
    public TimeSpan WriteTimeout => TimeSpan.FromMinutes(1) + (2 * chain.FinalityTimeout);

    /// <summary>Fits a reason to the chain's rule: one line of at most 200 bytes, cut between characters.</summary>
    public static string FitReason(string reason)
    {
        Span<byte> bytes = stackalloc byte[MaxReasonBytes];
        Utf8.FromUtf16(string.Concat(reason.Select(c => char.IsControl(c) ? ' ' : c)), bytes, out _, out var written);
        return Encoding.UTF8.GetString(bytes[..written]);
    }

    /// <summary>Returns the DID under which the agent labels.</summary>
    public async Task<Did> GetDid(CancellationToken cancellation) =>
        ChainAccount.DeriveDid((await agent.OpenKey(cancellation)).PublicKey);

    /// <summary>Finds a label of the agent. Null if it is not in force.</summary>
    public async Task<LabelRecord?> Find(Hash256 target, string value, CancellationToken cancellation) =>
        (await FindAll([target], [value], cancellation))[target].SingleOrDefault();

    /// <summary>Finds the agent's labels that have any of some values, by their targets.</summary>
    public async Task<ILookup<Hash256, LabelRecord>> FindAll(
        IEnumerable<Hash256> targets, IReadOnlyList<string> values, CancellationToken cancellation)
    {
        var did = await GetDid(cancellation);
        var wanted = (
            from target in targets
            from value in values
            select (Target: target, Key: SocialKey.Label(target, did, SocialKey.SlotOf(value)))).ToList();
        var found = await chain.State.Get(Caller, wanted.ConvertAll(label => label.Key), cancellation);
        return wanted.Zip(found.Value, (label, bytes) => (label.Target, Bytes: bytes))
            .Where(label => label.Bytes is not null)
            .ToLookup(label => label.Target, label => LabelRecord.FromBytes(label.Bytes));
    }

    /// <summary>Labels those targets that lack the label, and waits for the commit.</summary>
    /// <exception cref="CallRefusedException">The chain has refused a transaction, or does not know a target.</exception>
    public async Task Label(
        IReadOnlyList<Hash256> targets, string value, string reason, uint policyVersion, CancellationToken cancellation)
    {
        var present = await FindAll(targets, [value], cancellation);
        var actions = targets.Where(target => !present.Contains(target)).Select(target => new V1.TransactionBody
        {
            Label = new()
            {
                Target = ByteString.CopyFrom(target.Bytes),
                Value = value,
                Reason = FitReason(reason),
                PolicyVersion = policyVersion,
            },
        });
        await Send([.. actions], cancellation);
    }

    /// <summary>Lifts a label from some targets, and waits for the commit.</summary>
    /// <exception cref="CallRefusedException">The chain has refused a transaction, or does not know a target.</exception>
    public Task Unlabel(IReadOnlyList<Hash256> targets, string value, CancellationToken cancellation)
    {
        // A label that is absent may still be pending, so every target gets a transaction.
        var actions = targets.Select(target => new V1.TransactionBody
        {
            Unlabel = new() { Target = ByteString.CopyFrom(target.Bytes), Value = value },
        });
        return Send([.. actions], cancellation);
    }

    private async Task Send(List<V1.TransactionBody> actions, CancellationToken cancellation)
    {
        if (actions.Count == 0) return;
        var account = new ChainAccount(chain, await agent.OpenKey(cancellation), clock);
        var codes = await account.ExecuteAll(actions, cancellation);
        if (codes.Contains(ReceiptCode.TargetUnknown))
            throw ErrorReason.InvalidArgument.Because("the chain has no such post or person");
    }
}
