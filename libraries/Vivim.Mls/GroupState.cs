using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Vivim.Mls;

/// <summary>A member's own place in a group, and its private keys.</summary>
internal sealed record OwnLeaf(int Index, byte[] SignatureSeed, PrivateKeys Keys);

/// <summary>
/// All that a member knows of one epoch. It is immutable: an operation returns a new state, so one that fails has
/// changed nothing.
/// </summary>
/// <param name="ConfirmationTag">The tag of the commit that started the epoch, as this member computed it.</param>
internal sealed record GroupState(
    GroupContext Context,
    RatchetTree Tree,
    OwnLeaf Own,
    byte[] ConfirmationTag,
    EpochSecrets Secrets,
    SecretTree SecretTree,
    ImmutableList<PendingProposal> PendingProposals)
{
    private const ushort FormatVersion = 1;

    /// <summary>Creates a group of one member (RFC 9420 §11).</summary>
    public static GroupState Create(byte[] groupId, LeafIdentity identity)
    {
        using var signer = new Signer(identity.SignatureSeed);
        var keys = DhKem.GenerateKeyPair();

        // Nobody else sees this leaf or its lifetime, because the path of the first commit replaces it.
        var tree = new RatchetTree(LeafNode.Create(keys.PublicKey, identity.Identity, default, signer));
        var context =
            new GroupContext([.. groupId], Epoch: 0, tree.Hash(), ConfirmedTranscriptHash: [], Extensions: []);
        var own = new OwnLeaf(Index: 0, [.. identity.SignatureSeed], new PrivateKeys([keys]));
        return StartEpoch(context, tree, own, CipherSuite.CreateSecret());
    }

    public static GroupState StartEpoch(GroupContext context, RatchetTree tree, OwnLeaf own, byte[] epochSecret) => new(
        context,
        tree,
        own with { Keys = own.Keys.Prune(tree, own.Index) },
        CipherSuite.Mac(EpochSecrets.DeriveConfirmationKey(epochSecret), context.ConfirmedTranscriptHash),
        EpochSecrets.Derive(epochSecret),
        SecretTree.Create(EpochSecrets.DeriveEncryptionSecret(epochSecret), tree.LeafCount),
        PendingProposals: []);

    public static GroupState Read(ref TlsReader reader)
    {
        var version = reader.ReadUInt16();
        if (version != FormatVersion) throw MlsException.Unsupported($"group state of format version {version}");
        var context = GroupContext.Read(ref reader);
        var tree = RatchetTree.Read(ref reader);
        var own = new OwnLeaf(reader.ReadIndex(), reader.ReadBytes(Signer.SeedSize), PrivateKeys.Read(ref reader));
        if (tree.FindLeaf(own.Index) is null) throw new MlsException("the group state's own leaf is not a member");
        return new GroupState(
            context,
            tree,
            own,
            ConfirmationTag: reader.ReadOpaque(),
            EpochSecrets.Read(ref reader),
            SecretTree.Read(ref reader, tree.LeafCount),
            [.. reader.ReadList(PendingProposal.Read, Limits.MaxProposals)]);
    }

    public void Write(TlsWriter writer)
    {
        writer.WriteUInt16(FormatVersion);
        Context.Write(writer);
        Tree.Write(writer);
        writer.WriteIndex(Own.Index);
        writer.WriteBytes(Own.SignatureSeed);
        Own.Keys.Write(writer);
        writer.WriteOpaque(ConfirmationTag);
        Secrets.Write(writer);
        SecretTree.Write(writer);
        writer.WriteList(PendingProposals, proposal => proposal.Write(writer));
    }

    public LeafPosition GetPosition(int leaf) => new(Context.GroupId, leaf);

    /// <summary>Runs the key schedule for a commit of this epoch (§8).</summary>
    /// <param name="tree">The tree after the commit.</param>
    /// <param name="newKeys">The private keys that the commit's path gave this member.</param>
    public (GroupState Next, KeySchedule Schedule) Advance(
        AuthenticatedContent commit, RatchetTree tree, IEnumerable<HpkeKeyPair> newKeys, byte[] commitSecret)
    {
        var interimTranscriptHash = TranscriptHash.ComputeInterim(Context.ConfirmedTranscriptHash, ConfirmationTag);
        var context = Context.IncrementEpoch() with
        {
            TreeHash = tree.Hash(),
            ConfirmedTranscriptHash = TranscriptHash.ComputeConfirmed(interimTranscriptHash, commit),
        };
        var schedule = new KeySchedule(KeySchedule.DeriveJoinerSecret(Secrets.InitSecret, commitSecret, context));
        var own = Own with { Keys = Own.Keys.Add(newKeys) };
        return (StartEpoch(context, tree, own, schedule.DeriveEpochSecret(context)), schedule);
    }

    /// <summary>Checks that the member who started this epoch arrived at the same state.</summary>
    public void VerifyConfirmationTag(byte[] received)
    {
        if (!CryptographicOperations.FixedTimeEquals(received, ConfirmationTag))
            throw new MlsException("the confirmation tag is invalid");
    }
}
