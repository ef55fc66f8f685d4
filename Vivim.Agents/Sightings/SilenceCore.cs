using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Sightings;

/// <summary>
/// Finds the validators of one set that have gone silent. Not thread-safe.
///
/// A certificate needs only the fastest two thirds, so a distant validator may be in none and still work. It does propose
/// in its turn. So a validator is silent only if it has neither signed nor proposed while its turn has come twice.
/// </summary>
internal sealed class SilenceCore(ValidatorSet validators)
{
    private const ulong MinBlocks = 10;

    private readonly Dictionary<PublicKey, ulong> lastSeen = [];
    private ulong blocks;

    public ValidatorSet Validators => validators;

    /// <summary>Counts a block by its proposer and signers.</summary>
    public void Add(IEnumerable<PublicKey> signers)
    {
        blocks++;
        foreach (var signer in signers) lastSeen[signer] = blocks;
    }

    public IEnumerable<PublicKey> ListSilent() => Enumerable.Range(0, validators.Count)
        .Select(index => validators[index])
        .Where(one => blocks - lastSeen.GetValueOrDefault(one.Key) >= CountTolerated(one))
        .Select(one => one.Key);

    private ulong CountTolerated(Validator validator) => Math.Max(MinBlocks, 2 * ((validators.TotalPower / validator.Power) + 1));
}
