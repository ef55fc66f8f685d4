namespace Vivim.Mls;

/// <summary>One member's view of one epoch of an MLS group (RFC 9420, cipher suite 0x0001).</summary>
/// <remarks>
/// <para>
/// The delivery service must order all messages totally: a group keeps neither past epochs nor the keys of skipped
/// messages. For forward secrecy, discard a group and its stored copy once the next epoch has replaced it. Used secrets
/// leave the serialized state at once, but are not wiped from managed memory.
/// </para>
/// <para>
/// The caller is the authentication service (§5.3.1). After joining and after each commit, it must check that each of
/// the <see cref="Members"/> is allowed in the group and owns its signature key.
/// </para>
/// <para>A method that throws <see cref="MlsException"/> changes nothing. An instance is not thread-safe.</para>
/// </remarks>
public sealed class MlsGroup
{
    internal MlsGroup(GroupState state) => State = state;

    /// <summary>The identifier that the creator chose.</summary>
    public byte[] GroupId => [.. State.Context.GroupId];

    /// <summary>The number of commits since the group was created.</summary>
    public ulong Epoch => State.Context.Epoch;

    /// <summary>A value that members can compare out of band, to confirm that they share this epoch (§8.7).</summary>
    public byte[] EpochAuthenticator => [.. State.Secrets.EpochAuthenticator];

    /// <summary>The member whose view this is.</summary>
    public GroupMember Self => GetMember(State.Own.Index);

    /// <summary>All members, including this one, in the order of their leaves.</summary>
    public IReadOnlyList<GroupMember> Members => field ??= [.. State.Tree.Members.Select(GetMember)];

    internal GroupState State { get; private set; }

    /// <summary>Creates a group in epoch 0, with its creator as the only member.</summary>
    /// <exception cref="MlsException">The signature seed does not have 32 bytes.</exception>
    public static MlsGroup Create(byte[] groupId, LeafIdentity identity) => new(GroupState.Create(groupId, identity));

    /// <summary>
    /// Joins with the first candidate to which a Welcome is addressed. The lifetimes of leaves are not checked.
    /// </summary>
    /// <returns>The group, or null if the Welcome is addressed to none of the candidates.</returns>
    /// <exception cref="MlsException">The Welcome is invalid, or the group needs an unsupported feature.</exception>
    public static MlsGroup? Join(ReadOnlySpan<byte> welcome, IEnumerable<KeyPackageSecrets> candidates)
    {
        var decoded = Welcome.Decode(welcome);
        foreach (var candidate in candidates)
        {
            if (WelcomeProcessor.Process(decoded, candidate) is { } state) return new MlsGroup(state);
        }

        return null;
    }

    /// <summary>
    /// Restores what <see cref="Serialize"/> returned. It trusts the state, and verifies no signatures.
    /// </summary>
    /// <exception cref="MlsException">The bytes are malformed, or of another format version.</exception>
    public static MlsGroup Deserialize(ReadOnlySpan<byte> serialized) =>
        new(TlsReader.Decode(serialized, GroupState.Read));

    /// <summary>Encodes the whole state, with its secrets and the signature seed, unencrypted.</summary>
    public byte[] Serialize() => TlsWriter.Encode(State.Write);

    /// <summary>Whether <see cref="Commit"/> would accept a key package beside the present members.</summary>
    public bool CanAdd(KeyPackage package)
    {
        try
        {
            new ProposalList(State, State.Own.Index, [new ProposalOrRef.ByValue(new AddProposal(package))]).Apply();
            return true;
        }
        catch (MlsException)
        {
            return false;
        }
    }

    /// <summary>
    /// Creates a commit that adds and removes members and renews this member's keys. It does not change this group.
    /// </summary>
    /// <param name="adds">The new members. Their signatures are verified, but not their lifetimes.</param>
    /// <param name="removes">The leaf indices of other members.</param>
    /// <exception cref="MlsException">An add or a remove is invalid, or the group would exceed 1,000 members.</exception>
    public StagedCommit Commit(IReadOnlyList<KeyPackage> adds, IReadOnlyList<int> removes)
    {
        var (next, commit, welcome) = CommitBuilder.Build(State, adds, removes);
        return new StagedCommit(new MlsGroup(next), commit, welcome);
    }

    /// <summary>Processes another member's commit. It does not change this group, or check lifetimes.</summary>
    /// <exception cref="MlsException">The message is not a valid commit of another member for this epoch.</exception>
    public ProcessedCommit ProcessCommit(ReadOnlySpan<byte> message)
    {
        var (signed, _) = MessageProtection.Unprotect(State, message, ContentType.Commit);
        var next = CommitProcessor.Process(State, signed);
        return new ProcessedCommit(GetMember(signed.Content.Sender), next is null ? null : new MlsGroup(next));
    }

    /// <summary>
    /// Encrypts application data, and advances this member's ratchet. Store the group before sending the message:
    /// receivers refuse a generation that is used twice.
    /// </summary>
    /// <returns>A PrivateMessage, as an MLSMessage.</returns>
    public byte[] Encrypt(ReadOnlySpan<byte> data)
    {
        using var signer = new Signer(State.Own.SignatureSeed);
        var body = new ApplicationData(data.ToArray());
        var signed = MessageProtection.Sign(State, WireFormat.PrivateMessage, body, signer);
        var (message, state) = MessageProtection.ProtectPrivate(State, signed);
        State = state;
        return message;
    }

    /// <summary>Decrypts another member's application message, and advances that member's ratchet past it.</summary>
    /// <exception cref="MlsException">
    /// The message is invalid, is not for this epoch, is not newer than its sender's last one, or skips more than
    /// 10,000 generations.
    /// </exception>
    public ApplicationMessage Decrypt(ReadOnlySpan<byte> message)
    {
        var (signed, state) = MessageProtection.Unprotect(State, message, ContentType.Application);
        State = state;
        return new ApplicationMessage(GetMember(signed.Content.Sender), ((ApplicationData)signed.Content.Body).Data);
    }

    private GroupMember GetMember(int leaf)
    {
        var member = State.Tree.GetLeaf(leaf);
        return new GroupMember(leaf, [.. member.Identity], [.. member.SignatureKey]);
    }
}
