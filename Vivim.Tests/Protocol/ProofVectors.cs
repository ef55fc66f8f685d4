using System.Numerics;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;
using static Vivim.Tests.Protocol.ProofVectorChain;

namespace Vivim.Tests.Protocol;

/// <summary>One case of docs/spec/vectors/proofs.json.</summary>
/// <param name="Error">A part of the error's message, which shows that the intended check refuses the file. Null for a valid file.</param>
internal sealed record ProofVector(string Name, byte[] File, string? Error, string Why)
{
    public ProofVector(string name, ProofFile file, string? error, string why)
        : this(name, file.ToBytes(), error, why)
    {
    }
}

/// <summary>Makes the cases. An invalid file has one fault, so it reveals a verifier that omits one check.</summary>
internal static class ProofVectors
{
    public static readonly ProofVectorChain Chain = new();

    private static readonly ProofFile Bare = Chain.Bare;
    private static readonly ValidatorSet Validators = Chain.Genesis.ValidatorSet;
    private static readonly ProvenLeaf[] Leaves = Chain.Leaves;
    private static readonly ProvenLeaf Edge = Chain.Edge;

    public static IReadOnlyList<ProofVector> All { get; } =
        [.. Valid(), .. States(), .. Certificates(), .. SetChanges(), .. Skips(), .. Receipts(), .. Files(), .. Entries()];

    private static ProofVector[] Valid() =>
    [
        new("four-signatures", Chain.Unanimous, null, "All four validators have signed the header. A file needs no entries."),
        new("existence", With(Edge), null, "Alice follows Bob. Two of the four validators hold 7 of 9 votes, which is a quorum."),
        new("existence-with-placeholder", With(WithPlaceholder()), null, "A sibling on the path is the placeholder."),
        new("absence-between", Absent(Chain.AbsentAfter(2), Leaves[1], Leaves[2]), null, "The key lies between two adjacent leaves."),
        new("absence-left-only", Absent(Chain.AbsentAfter(Leaves.Length), Leaves[^1], null), null, "The key lies after the last leaf."),
        new("absence-right-only", Absent(Chain.AbsentAfter(0), null, Leaves[0]), null, "The key lies before the first leaf."),
        new("receipts", With(Included(Chain.Receipts, 0), Included(Chain.Receipts, 1), Included(Chain.Receipts, 4)), null,
            "The block has five receipts. The second is a failure, and the last has a shorter path."),
        new("set-change", Chain.Changed, null, "The genesis' validators add a fifth, who holds 20 of 29 votes and signs the header."),
    ];

    private static ProofVector[] States()
    {
        var (absent, root) = (Chain.AbsentAfter(2), "does not lead to the root");
        return
        [
            new("changed-value", With(WithOtherValue(Edge)), root, "A bit of the value is changed."),
            new("changed-key", With(new ProvenLeaf(Flipped(Edge.Key), Edge.Value, Edge.Siblings)), root, "A bit of the key is changed."),
            new("changed-sibling", With(new ProvenLeaf(Edge.Key, Edge.Value, [Examples.Digest, .. Edge.Siblings.Skip(1)])), root,
                "The lowest sibling is another hash."),
            new("second-entry-wrong", With(Included(Chain.Receipts, 4), State(WithOtherValue(Edge))), root,
                "The first entry is valid, but the second has a changed value."),
            new("absent-key-is-left-neighbour", Absent(Leaves[1].Key, Leaves[1], Leaves[2]), "not right of the left",
                "The key exists. It is its own left neighbour."),
            new("absent-key-is-right-neighbour", Absent(Leaves[2].Key, Leaves[1], Leaves[2]), "not left of the right",
                "The key exists. It is its own right neighbour."),
            new("absent-key-outside-neighbours", Absent(Leaves[3].Key, Leaves[1], Leaves[2]), "not left of the right",
                "The key exists. The neighbours are adjacent, but both lie to its left."),
            new("neighbours-not-adjacent", Absent(Leaves[2].Key, Leaves[1], Leaves[3]), "other leaves fit",
                "The key exists between the two neighbours."),
            new("left-neighbour-missing", Absent(Leaves[0].Key, null, Leaves[1]), "not the first leaf",
                "The proof has no left neighbour, but the right one is not the first leaf."),
            new("right-neighbour-missing", Absent(Leaves[^1].Key, Leaves[^2], null), "not the last leaf",
                "The proof has no right neighbour, but the left one is not the last leaf."),
            new("left-neighbour-changed", Absent(absent, WithOtherValue(Leaves[1]), Leaves[2]), root,
                "The left neighbour does not lead to the state root."),
            new("right-neighbour-changed", Absent(absent, Leaves[1], WithOtherValue(Leaves[2])), root,
                "The right neighbour does not lead to the state root."),
        ];
    }

    private static ProofVector[] Certificates()
    {
        var (header, signatures, wrong) = (Bare.Header, Bare.Certificate.Signatures, "wrong signature");
        var strongest = Certify(header, Validators, [3]).Signatures[0];
        var all = Chain.Unanimous.Certificate.Signatures;
        var weak = Validators.IndexOf(TestChain.ValidatorOf(0).Key.PublicKey);
        var foreign = new ValidatorSet([new Validator(TestChain.ValidatorOf(9).Key.PublicKey, 1)]);
        var taken = header with { ValidatorSetHash = foreign.Hash, NextValidatorSetHash = foreign.Hash };
        return
        [
            new("too-little-power", With(Certify(header, Validators, [0, 1, 3])), "power 6 of 9",
                "Three of four validators hold exactly two thirds of the power, which is no quorum."),
            new("no-signatures", Signed([]), "power 0 of 9", "The certificate has no signature."),
            new("duplicate-signer", Signed([strongest, strongest]), "out of order", "The validator with 4 of 9 votes signs twice."),
            new("signers-descending", Signed([.. signatures.Reverse()]), "out of order", "The signatures do not ascend by index."),
            new("signer-unknown", Signed([.. signatures, strongest with { ValidatorIndex = 4 }]), "names validator 4",
                "A signature has the index 4 in a set of four."),
            new("bad-signature", Signed([signatures[0], Broken(signatures[1])]), wrong, "A bit of a signature is changed."),
            new("bad-signature-beyond-quorum", Signed([.. all.Select(one => one.ValidatorIndex == weak ? Broken(one) : one)]), wrong,
                "One signature is wrong. The others are a quorum, but every signature must verify."),
            new("signature-not-canonical", Signed([signatures[0], Unreduced(signatures[1])]), wrong,
                "The order of the group is added to the S of a signature."),
            new("prevotes", With(Certify(header, Validators, Quorum, VoteType.Prevote)), wrong, "The signatures are those of prevotes."),
            new("changed-round", With(Bare.Certificate with { Round = 1 }), wrong, "The validators have signed another round."),
            new("certificate-of-another-block", Bare with { Header = header with { StateRoot = Examples.Digest } }, "not for the header",
                "The header has another state root than the block that the validators have signed."),
            new("certificate-of-another-height", With(Certify(header, Validators, Quorum, height: 4)), "not for the header",
                "The validators have signed the header's id, but for another height."),
            new("header-of-another-chain", Chain.Certified(header with { ChainId = "other" }), "of the chain 'other'",
                "The header names another chain id than the genesis."),
            new("signatures-of-another-chain", With(Certify(header, Validators, Quorum, chainId: "other")), wrong,
                "The validators have signed for another chain id."),
            new("foreign-validator-set", new ProofFile(taken, Certify(taken, foreign, [9]), [], []), "another validator set",
                "A stranger names itself as the validator set, and signs."),
            new("header-names-another-set", Chain.Certified(taken), "another validator set",
                "The genesis' validators have signed a header that names another set."),
        ];
    }

    private static ProofVector[] Skips()
    {
        return
        [
            new("skip", Skip(known: 3, signers: [3, 8]), null, "A change skips from the genesis. Its signers hold 4 of 9 votes there."),
            new("skip-by-a-third", Skip(known: 2, signers: [2, 8]), "at most a third", "The signers hold only 3 of the genesis' 9 votes."),
            new("skip-without-quorum", Skip(known: 3, signers: [3]), "power 1 of 2", "The signers are no quorum of their own set."),
            new("skip-from-another-height", Skip(known: 3, signers: [3, 8], trustedHeight: 1), "skips from",
                "The change names a height that the file has no change of."),
        ];

        static ProofFile Skip(int known, int[] signers, ulong trustedHeight = 0)
        {
            var own = SetOf(known, 8);
            var next = SetOf(9);
            var last = Bare.Header with { Height = 2, ValidatorSetHash = own.Hash, NextValidatorSetHash = next.Hash };
            var change = new ValidatorSetChange(last, Certify(last, own, signers), next) { Skip = new SetSkip(trustedHeight, own) };
            var header = Bare.Header with { ValidatorSetHash = next.Hash, NextValidatorSetHash = next.Hash };
            return new ProofFile(header, Certify(header, next, [9]), [change], []);
        }

        static ValidatorSet SetOf(params int[] numbers) =>
            new(numbers.Select(number => new Validator(TestChain.ValidatorOf(number).Key.PublicKey, 1)));
    }

    private static ProofVector[] SetChanges()
    {
        var (change, file) = (Chain.Change, Chain.Changed with { Entries = [] });
        var foreign = new ValidatorSet([new Validator(TestChain.ValidatorOf(9).Key.PublicKey, 1)]);
        var taken = file.Header with { ValidatorSetHash = foreign.Hash, NextValidatorSetHash = foreign.Hash };
        var early = file.Header with { Height = change.Header.Height };
        var same = Chain.Certified(Bare.Header with { Height = 2 });
        var again = early with { NextValidatorSetHash = foreign.Hash };
        var second = new ValidatorSetChange(again, Certify(again, change.Next, [4]), foreign);
        return
        [
            new("set-change-left-out", file with { SetChanges = [] }, "another validator set",
                "The header is of the second validator set, but the file lacks the change."),
            new("set-change-without-quorum",
                file with { SetChanges = [change with { Certificate = Certify(change.Header, Validators, [3]) }] }, "power 4 of 9",
                "Only 4 of 9 votes certify the change."),
            new("set-change-to-another-set", new ProofFile(taken, Certify(taken, foreign, [9]), [change with { Next = foreign }], []),
                "does not change to", "The set in the file is not the next set that the change's header names."),
            new("set-change-to-the-same-set", Bare with { SetChanges = [new(same.Header, same.Certificate, Validators)] },
                "does not change to", "The next set of the change is the present set."),
            new("set-changes-not-ascending", new ProofFile(taken, Certify(taken, foreign, [9]), [change, second], []),
                "does not come after the one", "Two changes have the same height."),
            new("header-not-after-set-change", file with { Header = early, Certificate = Certify(early, change.Next, [4]) },
                "does not come after the validator-set", "The header has the height of the change."),
            new("former-set-signs", file with { Certificate = Certify(file.Header, change.Next, Quorum) }, "power 7 of 29",
                "The signers were a quorum before the change, but hold only 7 of 29 votes after it."),
        ];
    }

    private static ProofVector[] Receipts()
    {
        var (entry, root) = (Included(Chain.Receipts, 1), "not under the header's receipt root");
        var older = Chain.Certified(Bare.Header with { ReceiptRoot = MerkleTree.Root(HashesOf(Chain.OlderReceipts)) });
        return
        [
            new("receipt-of-another-height", older with { Entries = [Included(Chain.OlderReceipts, 2)] }, "is of height 1",
                "The receipt leads to the receipt root, but its height is not that of the header's parent."),
            new("receipt-changed-code", With(entry with { Receipt = entry.Receipt with { Code = ReceiptCode.Ok } }), root,
                "A failure is changed to OK."),
            new("receipt-wrong-index", With(entry with { Receipt = entry.Receipt with { Index = 0 } }), root,
                "The receipt has the index of its sibling."),
            new("receipt-index-not-below-count", Sole(entry.Receipt), root,
                "The receipt's hash is the receipt root, but its index is 1 and the number of receipts is 1."),
            new("receipt-path-too-short", With(entry with { Count = 9 }), root, "A block of nine receipts needs a longer path."),
            new("receipt-path-too-long", With(entry with { Count = 4 }), root, "A block of four receipts needs a shorter path."),
            new("receipt-unknown-code", Sole(entry.Receipt with { Index = 0, Code = (ReceiptCode)ushort.MaxValue }), "not a receipt code",
                "No receipt has the code 65535."),
        ];
    }

    private static ProofVector[] Files()
    {
        var (bytes, body) = (Bare.ToBytes(), BodyOf(Bare));
        return
        [
            new("bad-magic", Sealed([.. "VIVIMPRX"u8, .. body[8..]]), "not a VIVIM proof file", "The file does not begin with VIVIMPRF."),
            new("bad-digest", Flipped(bytes), "damaged", "A bit of the digest is changed."),
            new("trailing-byte", Sealed([.. body, 0]), "", "A byte lies between the entries and the digest, which covers it."),
            new("truncated", Sealed(BodyOf(With(Edge))[..^1]), "", "The last sibling lacks a byte. The digest covers the rest."),
            new("empty", [], "", "The file has no bytes."),
            new("header-version", Chain.Certified(Bare.Header with { Version = 3 }), "header version 3", "The header has the version 3."),
            new("entry-count-too-high", Sealed([.. body[..^4], 0xFF, 0xFF, 0xFF, 0xFF]), "", "The file claims 4294967295 entries."),
        ];
    }

    private static ProofVector[] Entries()
    {
        var leaf = WithPlaceholder();
        var hashes = leaf.Siblings.SelectMany(sibling => sibling.ToArray()).ToArray();
        var padded = Examples.Encode(new StateProof.Existence(Edge).Encode);
        padded[1 + 4 + Edge.Key.Length + 4 + Edge.Value.Length + 2 + Edge.Siblings.Count / 8] |= 1;
        var emptyRoot = Hash256.Of([.. Jellyfish.LeafPrefix, .. Hash256.Of("k"u8).Bytes, .. Hash256.Of([]).Bytes]);
        return
        [
            new("entry-kind-unknown", Raw(Bare, w => w.U8(0)), "not a kind of proof", "No entry has the kind 0."),
            new("state-proof-kind-unknown", Raw(Bare, w => w.U8(1).U8(3)), "unknown kind 3", "No state proof has the kind 3."),
            new("no-neighbours", Raw(Bare, w => w.U8(1).U8(2).Bytes(Edge.Key.Span).U8(0)), "neighbours 0",
                "A proof of absence names no neighbour."),
            new("placeholder-written-out",
                Raw(Bare, w => w.U8(1).U8(1).Bytes(leaf.Key.Span).Bytes(leaf.Value.Span).U16((ushort)leaf.Siblings.Count)
                    .Raw(new byte[(leaf.Siblings.Count + 7) / 8]).Raw(hashes)),
                "placeholder written out", "A placeholder stands among the siblings, instead of as a bit."),
            new("placeholder-padding", Raw(Bare, w => w.U8(1).Raw(padded)), "padding", "A padding bit of the placeholders is 1."),
            new("empty-value",
                Raw(Chain.Certified(Bare.Header with { StateRoot = emptyRoot }), w => w.U8(1).U8(1).Bytes("k"u8).Bytes([]).U16(0)),
                "empty value", "The leaf leads to the state root, but its value is empty."),
        ];
    }

    private static ProofEntry.State State(ProvenLeaf leaf) => new(new StateProof.Existence(leaf));

    private static ProofFile With(params ProofEntry[] entries) => Bare with { Entries = entries };

    private static ProofFile With(ProvenLeaf leaf) => With(State(leaf));

    private static ProofFile With(CommitCertificate certificate) => Bare with { Certificate = certificate };

    private static ProofFile Signed(CommitSignature[] signatures) => With(Bare.Certificate with { Signatures = signatures });

    private static ProofFile Absent(ReadOnlyMemory<byte> key, ProvenLeaf? left, ProvenLeaf? right) =>
        With(new ProofEntry.State(new StateProof.Absence(key, left, right)));

    /// <summary>A file whose header has this receipt alone under its receipt root.</summary>
    private static ProofFile Sole(Receipt receipt) =>
        Chain.Certified(Bare.Header with { ReceiptRoot = HashesOf([receipt])[0] }) with { Entries = [Included([receipt], 0)] };

    private static ProvenLeaf WithPlaceholder() => Leaves.First(leaf => leaf.Siblings.Contains(Jellyfish.Placeholder));

    private static ProvenLeaf WithOtherValue(ProvenLeaf leaf) => new(leaf.Key, Flipped(leaf.Value), leaf.Siblings);

    private static byte[] Flipped(ReadOnlyMemory<byte> bytes) => [.. bytes.Span[..^1], (byte)(bytes.Span[^1] ^ 1)];

    private static CommitSignature Broken(CommitSignature one) =>
        one with { Signature = new Signature([(byte)(one.Signature.Bytes[0] ^ 1), .. one.Signature.Bytes[1..]]) };

    /// <summary>Adds the group's order L to S. The verification equation still holds, but RFC 8032 §5.1.7 requires S below L.</summary>
    private static CommitSignature Unreduced(CommitSignature one)
    {
        var order = BigInteger.Pow(2, 252) + BigInteger.Parse("27742317777372353535851937790883648493");
        var s = new BigInteger(one.Signature.Bytes[32..], isUnsigned: true) + order;
        return one with { Signature = new Signature([.. one.Signature.Bytes[..32], .. s.ToByteArray(isUnsigned: true)]) };
    }

    private static byte[] BodyOf(ProofFile file) => file.ToBytes()[..^Hash256.Size];

    private static byte[] Sealed(byte[] body) => [.. body, .. Hash256.Of(body).Bytes];

    /// <summary>Gives a file without entries one entry that the encoder would not write.</summary>
    private static byte[] Raw(ProofFile file, Action<CanonicalWriter> entry) =>
        Sealed(Examples.Encode(writer => entry(writer.Raw(BodyOf(file).AsSpan(..^4)).U32(1))));
}
