using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Protocol;

/// <summary>
/// The chain of docs/spec/vectors/proofs.json. Its four validators have the powers 1, 1, 3 and 4.
/// A verifier that counts signatures instead of power therefore fails in both directions.
/// </summary>
internal sealed class ProofVectorChain
{
    private static readonly ulong[] Powers = [1, 1, 3, 4];

    public ProofVectorChain()
    {
        var chain = new TestChain(
            validators: [.. Powers.Select((power, i) => new GenesisValidator(TestChain.ValidatorOf(i).KeyDid.ToString(), power))]);
        Person alice = new("alice"), bob = new("bob"), carol = new("carol");
        var first = chain.Commit([alice.Register(), bob.Register(), carol.Register()]);
        var second = chain.Commit(
            alice.Follow(bob.Did, 0), alice.Follow(bob.Did, 1), bob.Follow(alice.Did, 0), carol.Follow(bob.Did, 0), bob.Follow(bob.Did, 1));
        chain.Commit();
        (Genesis, OlderReceipts, Receipts) = (chain.Genesis, first.Receipts, second.Receipts);

        Unanimous = chain.Ledger.Prove([])!;
        Bare = Certified(Unanimous.Header);
        Edge = LeafOf(chain, StateKey.Edge(alice.Did, bob.Did));
        Leaves =
        [
            .. chain.Ledger.Range([], [], int.MaxValue, certified: true)
                .OrderBy(row => Hash256.Of(row.Key).ToString(), StringComparer.Ordinal).Select(row => LeafOf(chain, row.Key)),
        ];

        var proposal = TestChain.ValidatorOf(3).Propose(TestChain.ValidatorOf(4), power: 20, nonce: 0);
        chain.Commit(proposal, TestChain.ValidatorOf(2).Approve(TestChain.ValidatorOf(3), proposal, nonce: 0));
        chain.Commit();
        chain.Commit();
        var changed = chain.Ledger.Prove([Edge.Key.ToArray()])!;
        var change = changed.SetChanges.Single();
        Change = change with { Certificate = Certify(change.Header, Genesis.ValidatorSet, Quorum) };
        Changed = changed with { Certificate = Certify(changed.Header, Change.Next, [4]), SetChanges = [Change] };
    }

    /// <summary>The numbers of the two validators that hold 7 of the genesis' 9 votes.</summary>
    public static int[] Quorum => [2, 3];

    public GenesisFile Genesis { get; }

    /// <summary>The header of height 3 with the signatures of all four validators.</summary>
    public ProofFile Unanimous { get; }

    /// <summary>The header of height 3 with the signatures of <see cref="Quorum"/>, which keeps the vectors small.</summary>
    public ProofFile Bare { get; }

    /// <summary>Adds validator 4 with 20 of then 29 votes.</summary>
    public ValidatorSetChange Change { get; }

    /// <summary>Proves <see cref="Edge"/> by the first header after <see cref="Change"/>.</summary>
    public ProofFile Changed { get; }

    /// <summary>Alice follows Bob.</summary>
    public ProvenLeaf Edge { get; }

    /// <summary>The whole state after height 2, in the order of the tree.</summary>
    public ProvenLeaf[] Leaves { get; }

    public IReadOnlyList<Receipt> Receipts { get; }

    public IReadOnlyList<Receipt> OlderReceipts { get; }

    public static CommitCertificate Certify(
        BlockHeader header, ValidatorSet set, int[] signers, VoteType type = VoteType.Precommit, string chainId = TestChain.ChainId,
        ulong? height = null)
    {
        var signed = Vote.SignedBytes(type, height ?? header.Height, 0, header.Id, chainId);
        var signatures = signers.Select(number => TestChain.ValidatorOf(number).Key)
            .Select(key => new CommitSignature((ushort)set.IndexOf(key.PublicKey), key.Sign(signed)));
        return new CommitCertificate(height ?? header.Height, 0, header.Id, [.. signatures.OrderBy(one => one.ValidatorIndex)]);
    }

    public static Hash256[] HashesOf(IReadOnlyList<Receipt> receipts) =>
        MerkleTree.LeafHashes(receipts, Receipt.Size, static (receipt, writer) => receipt.Encode(writer));

    public static ProofEntry.Included Included(IReadOnlyList<Receipt> receipts, int index) =>
        new(receipts[index], (uint)receipts.Count, MerkleTree.InclusionProof(HashesOf(receipts), index));

    /// <summary>The genesis' validators sign any header, so that a case has no second fault.</summary>
    public ProofFile Certified(BlockHeader header) => new(header, Certify(header, Genesis.ValidatorSet, Quorum), [], []);

    /// <summary>An account key without a value, which has so many leaves to its left.</summary>
    public byte[] AbsentAfter(int leaves) => Enumerable.Range(0, 100_000)
        .Select(i => StateKey.Account(new Person($"stranger {i}").Did))
        .First(key => Leaves.Count(leaf => Jellyfish.Spec.CompareKeys(leaf.Key.Span, key) < 0) == leaves);

    private static ProvenLeaf LeafOf(TestChain chain, byte[] key) =>
        ((StateProof.Existence)((ProofEntry.State)chain.Ledger.Prove([key])!.Entries[0]).Proof).Leaf;
}
