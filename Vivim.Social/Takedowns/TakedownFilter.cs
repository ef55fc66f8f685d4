using System.Collections.Concurrent;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Social.Takedowns;

/// <summary>Makes this node's feeds and content obey takedowns, for the part that keeps them. Thread-safe.</summary>
public interface ITakedownFilter
{
    /// <summary>The list in force.</summary>
    TakedownList Current { get; }

    /// <summary>Serves no file until the next <see cref="Apply"/>, since peers connect before a restore is complete.</summary>
    void Suspend();

    /// <summary>Puts a list in force, also for downloads under way.</summary>
    void Apply(TakedownList list);

    /// <summary>Notes that a target may have new files, if it is taken down.</summary>
    void MarkChanged(Hash256 target);

    /// <summary>Enumerates the marked targets, and removes each mark as it goes.</summary>
    IEnumerable<Hash256> TakeChanged();
}

/// <inheritdoc/>
internal sealed class TakedownFilter : ITakedownFilter
{
    private readonly ConcurrentDictionary<Hash256, bool> changed = new();
    private volatile TakedownList current = TakedownList.Empty;
    private volatile bool isSuspended;

    public TakedownList Current => current;

    public void Suspend() => isSuspended = true;

    public void Apply(TakedownList list)
    {
        var previous = current;
        current = list;
        isSuspended = false;
        foreach (var target in list.Reasons.Keys.Except(previous.Reasons.Keys)) MarkChanged(target);
    }

    public void MarkChanged(Hash256 target)
    {
        if (current.Reasons.ContainsKey(target)) changed[target] = true;
    }

    public IEnumerable<Hash256> TakeChanged() => changed.Keys.Where(target => changed.TryRemove(target, out _));

    public bool Allows(Cid file) => !isSuspended && !current.Files.Contains(file);

    /// <exception cref="CallRefusedException">NOT_READY, or CONTENT_UNKNOWN, which every client can cope with.</exception>
    public void RequireReadable(Cid file)
    {
        if (isSuspended) throw ErrorReason.NotReady.Because();
        if (!Allows(file)) throw ErrorReason.ContentUnknown.Because($"the operator has taken {file} down");
    }

    /// <exception cref="CallRefusedException">TAKEN_DOWN or FILE_TAKEN_DOWN.</exception>
    public void RequireStorable(string owner, Cid? file = null)
    {
        if (Did.TryParse(owner, out var person) && person.Method == DidMethod.Vivim
            && current.Reasons.TryGetValue(person.Identifier, out var reason))
        {
            throw ErrorReason.TakenDown.Because($"this operator has taken your account down: {reason}");
        }

        if (file is { } cid && current.Files.Contains(cid))
        {
            throw ErrorReason.FileTakenDown.Because($"this operator has taken the file {cid} down");
        }
    }
}
