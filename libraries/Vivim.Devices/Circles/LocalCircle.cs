using Google.Protobuf;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Mls;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>A circle as this device knows it.</summary>
internal sealed class LocalCircle(string id, CircleState state, DeviceStore store)
{
    private Lazy<MlsGroup?> group = Restore(state.Group);

    public string Id => id;

    public CircleState State => state;

    public CircleKind Kind => state.Roster?.Terms.Kind ?? CircleKind.Unspecified;

    public Journal Journal { get; } = new(id, store);

    /// <summary>The roster without those whom this device knows to be gone, although the home has lost that.</summary>
    public Roster? Readers => state.Merge is { Excluded: [_, ..] excluded } ? state.Roster.Without(excluded) : state.Roster;

    /// <summary>How far this operation has come with healing the log.</summary>
    public HealingState Healing { get; set; } = new(HealingPhase.Following);

    /// <summary>The page after the cursor, if it has come with the answer to an entry and is not yet read.</summary>
    public ReadEntriesResponse? NextPage { get; set; }

    /// <summary>Null while this device has no leaf.</summary>
    public MlsGroup? Group
    {
        get => group.Value;
        set
        {
            group = new Lazy<MlsGroup?>(value);
            IsGroupChanged = true;
        }
    }

    /// <summary>Whether the group must be serialized again, as after its ratchet has advanced.</summary>
    public bool IsGroupChanged { get; set; }

    /// <summary>Takes the group that this device's own commit has led to.</summary>
    public void Adopt(ByteString next)
    {
        state.Group = next;
        group = Restore(next);
        IsGroupChanged = false;
    }

    /// <summary>Notes that an entry has given this device's leaf a new key.</summary>
    public void NoteNewLeaf(ulong sequence)
    {
        state.LeafMs = (long)(sequence / 1_000);
        state.HasUsedLeaf = false;
    }

    /// <summary>Drops a group that this device can no longer follow.</summary>
    public void LoseGroup()
    {
        state.NeedsRestart |= Group is not null;
        Group = null;
    }

    /// <summary>Returns the state to store.</summary>
    public CircleState Capture()
    {
        if (IsGroupChanged) state.Group = Group is null ? ByteString.Empty : ByteString.CopyFrom(Group.Serialize());
        IsGroupChanged = false;
        return state;
    }

    private static Lazy<MlsGroup?> Restore(ByteString bytes) =>
        new(() => bytes.IsEmpty ? null : MlsGroup.Deserialize(bytes.Span));
}
