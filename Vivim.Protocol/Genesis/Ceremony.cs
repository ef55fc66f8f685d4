using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Protocol.Genesis;

/// <summary>
/// Builds and checks the genesis of operators who do not trust each other (docs/guides/network.md).
/// No result depends on the order of the entries or on the names of their files, except that problems name the files.
/// </summary>
public sealed class Ceremony
{
    private readonly IReadOnlyList<(string File, GenesisEntry Entry)> files;

    /// <summary>Verifies the entries against the draft and against each other.</summary>
    /// <param name="entries">Each entry as <see cref="GenesisEntry.FromJson"/> returned it, with the name of its file.</param>
    public Ceremony(GenesisDraft draft, IEnumerable<(string File, GenesisEntry Entry)> entries)
    {
        Draft = draft;
        files = [.. entries.OrderBy(file => file.Entry.Operator, StringComparer.Ordinal).ThenBy(file => file.File, StringComparer.Ordinal)];
        var problems = files.Select(file => ProblemOf(file.File, file.Entry)).OfType<CeremonyProblem>().Concat(Doubles()).ToList();
        if (problems.Count == 0 && ProblemOfAll() is { } problem) problems.Add(problem);
        Problems = problems;
    }

    /// <summary>The draft that every entry must name.</summary>
    public GenesisDraft Draft { get; }

    /// <summary>The entries, ordered by their operators' names.</summary>
    public IEnumerable<GenesisEntry> Entries => files.Select(file => file.Entry);

    /// <summary>The problems of the entries. <see cref="Build"/> needs this list to be empty.</summary>
    public IReadOnlyList<CeremonyProblem> Problems { get; }

    private IEnumerable<GenesisValidator> Validators => Entries.SelectMany(entry => entry.Validators);

    /// <summary>Makes the genesis, and the content of the <see cref="PeerFile"/>.</summary>
    /// <exception cref="InvalidOperationException">There are <see cref="Problems"/>.</exception>
    public (GenesisFile Genesis, byte[] Peers) Build() => Problems.Count == 0
        ? (Draft.With(Validators.OrderBy(validator => Did.Parse(validator.Key).Key)), PeerList())
        : throw new InvalidOperationException(Problems[0].Message);

    /// <summary>Returns the <see cref="Problems"/>, or else each difference between a genesis and the one that the entries give.</summary>
    public IReadOnlyList<CeremonyProblem> CheckGenesis(GenesisFile genesis) => Problems.Count > 0 ? Problems : [.. Differences(genesis)];

    /// <summary>Returns a problem unless the ceremony has exactly the entry that an operator has kept.</summary>
    public IReadOnlyList<CeremonyProblem> CheckOwnEntry(GenesisEntry own)
    {
        var namesakes = files.Where(file => file.Entry.Operator == own.Operator).ToList();
        if (namesakes.Any(file => file.Entry.Hash == own.Hash)) return [];
        return namesakes is [var (other, _), ..]
            ? [new(CeremonyFault.EntryEdited, other, $"{other} is not the entry that you made last: hand in your entry again")]
            : [new(CeremonyFault.EntryMissing, own.Operator, $"your entry, that of {own.Operator}, is missing: hand it in again")];
    }

    /// <summary>Returns each wrong signature file, and each operator that has a validator without a valid signature.</summary>
    /// <param name="signatures">Each as <see cref="GenesisSignature.FromJson"/> returned it, with the name of its file.</param>
    public IReadOnlyList<CeremonyProblem> CheckSignatures(
        GenesisFile genesis, IEnumerable<(string File, GenesisSignature Signature)> signatures)
    {
        var (hash, frame) = (genesis.Hash, GenesisSignature.FrameOf(genesis));
        var members = genesis.Validators.Select(validator => validator.Key).ToHashSet();
        var (problems, signers) = (new List<CeremonyProblem>(), new HashSet<string>());
        foreach (var (file, signed) in signatures.OrderBy(file => file.File, StringComparer.Ordinal))
        {
            var wrong =
                Hash256.FromHex(signed.GenesisHash) != hash ? $"signs another genesis, {signed.GenesisHash}: its operator must sign again"
                : signed.Signatures.FirstOrDefault(one => !members.Contains(one.Key)) is { } stranger
                    ? $"is signed by {stranger.Key}, which is no validator of the genesis: remove the file"
                : !signed.Signatures.All(one => one.Covers(frame)) ? "has a signature that does not verify: its operator must sign again"
                : null;
            if (wrong is null) signers.UnionWith(signed.Signatures.Select(one => one.Key));
            else problems.Add(new(CeremonyFault.SignatureWrong, file, $"{file} {wrong}"));
        }

        foreach (var entry in Entries.Where(entry => !entry.Validators.All(validator => signers.Contains(validator.Key))))
            problems.Add(new(CeremonyFault.SignatureMissing, entry.Operator, $"{entry.Operator} has not signed this genesis"));
        return problems;
    }

    private CeremonyProblem? ProblemOf(string file, GenesisEntry entry) =>
        !entry.IsSigned()
            ? new(CeremonyFault.EntryEdited, file, $"{file} was edited after it was signed: ask its operator for the original")
        : entry.ChainId != Draft.ChainId
            ? new(CeremonyFault.EntryForAnotherChain, file, $"{file} is for the chain {entry.ChainId}, not {Draft.ChainId}: remove it")
        : Hash256.FromHex(entry.DraftHash) != Draft.Hash
            ? new(CeremonyFault.EntryForAnotherDraft, file, $"{file} is for another draft: {entry.Operator} must make the entry again")
        : null;

    private IEnumerable<CeremonyProblem> Doubles()
    {
        var holders = new Dictionary<string, string>();
        foreach (var (file, entry) in files)
        {
            string[] claims =
            [
                // Names that differ only by case would be one file on some systems.
                $"the operator {entry.Operator.ToLowerInvariant()}",
                .. entry.Validators.Select(validator => $"the validator {validator.Key}"),
                .. entry.Addresses.Select(address => $"the peer {Multiaddr.Parse(address).Peer}"),
            ];
            if (claims.FirstOrDefault(holders.ContainsKey) is { } shared)
                yield return new(CeremonyFault.EntryDoubled, file, $"{holders[shared]} and {file} both name {shared}: remove one of them");
            foreach (var claim in claims) holders.TryAdd(claim, file);
        }
    }

    private CeremonyProblem? ProblemOfAll()
    {
        if (files.Count == 0) return new(CeremonyFault.EntryMissing, "entries", "there is no entry: each operator must hand one in");
        var excess = GenesisFile.ProblemOf([.. Validators])
            ?? Draft.ValidateStakes(Validators)
            ?? (PeerList().Length > PeerFile.MaxSize ? $"their addresses take more than {PeerFile.MaxSize} bytes" : null);
        return excess is null ? null : new(CeremonyFault.EntriesTooLarge, "entries", $"the entries make no network: {excess}");
    }

    private IEnumerable<CeremonyProblem> Differences(GenesisFile genesis)
    {
        if (GenesisDraft.Of(genesis).Hash != Draft.Hash)
            yield return new(CeremonyFault.GenesisDiffers, "genesis", "the genesis differs from the draft: build it again");
        var powers = genesis.Validators.ToDictionary(validator => validator.Key, validator => validator.Power);
        foreach (var (file, entry) in files)
        {
            if (entry.Validators.FirstOrDefault(asked => powers.GetValueOrDefault(asked.Key) != asked.Power) is not { } asked) continue;
            var difference = powers.TryGetValue(asked.Key, out var power)
                ? $"gives {asked.Key} of {file} the power {power}, not {asked.Power}"
                : $"lacks the validator {asked.Key} of {file}";
            yield return new(CeremonyFault.GenesisDiffers, file, $"the genesis {difference}: build it again");
        }

        foreach (var key in genesis.Validators.Select(validator => validator.Key).Except(Validators.Select(validator => validator.Key)))
            yield return new(CeremonyFault.EntryMissing, key, $"the entry of the validator {key} is missing: add it, or build again");
    }

    private byte[] PeerList() => System.Text.Encoding.UTF8.GetBytes(
        string.Concat(Entries.Select(entry => $"# {entry.Operator}\n{string.Join('\n', entry.Addresses)}\n")));
}
