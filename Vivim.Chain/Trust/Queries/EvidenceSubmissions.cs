using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Slashing;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Trust.Queries;

/// <summary>Takes evidence of a double signature from anybody. Thread-safe.</summary>
public sealed class EvidenceSubmissions
{
    private readonly IChain chain;
    private readonly IValidatorKeys keys;
    private readonly EvidenceJournal journal;

    internal EvidenceSubmissions(IChain chain, IValidatorKeys keys, EvidenceJournal journal)
    {
        this.chain = chain;
        this.keys = keys;
        this.journal = journal;
    }

    /// <summary>Validates evidence, and returns once the Slashing worker keeps it.</summary>
    /// <exception cref="CallRefusedException">EVIDENCE_INVALID, NO_VALIDATOR_HERE or ONLY_BY_PROPOSAL.</exception>
    public async Task<V1.SlashResponse> Submit(
        string caller, ReadOnlyMemory<byte> encoded, CancellationToken cancellation)
    {
        var evidence = Decode(encoded.Span);
        var (tip, end) = (await chain.State.Read(
            caller, (state, tip) => (tip, EvidenceCore.FindEnd(evidence, state, tip)), cancellation)).Value;

        // Verifying signatures must not take the ledger's time.
        if ((EvidenceRules.FormProblem(evidence, tip, Ed25519Scheme.Instance) ?? end) is { } problem)
        {
            throw ErrorReason.EvidenceInvalid.Because($"the evidence is refused: {problem}");
        }

        if (keys.All.All(key => tip.Validators.IndexOf(key) < 0))
        {
            throw ErrorReason.NoValidatorHere.Because(
                "only validators put evidence into blocks, and this cluster has none");
        }

        await journal.Add(evidence, cancellation);
        return new V1.SlashResponse
        {
            Validator = $"{Did.OfKey(evidence.First.Validator)}",
            EvidenceId = $"{evidence.Id}",
        };
    }

    private static Evidence Decode(ReadOnlySpan<byte> encoded)
    {
        if (encoded.IsEmpty)
        {
            throw ErrorReason.OnlyByProposal.Because(
                "without evidence, only a proposal slashes: vivim gov propose slash VALIDATOR SHARE");
        }

        try
        {
            return EvidenceCore.Decode(encoded);
        }
        catch (MalformedException e)
        {
            throw ErrorReason.EvidenceInvalid.Because($"the evidence is not two encoded votes: {e.Message}");
        }
    }
}
