using Vivim.Protocol.Errors;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sessions;

/// <summary>
/// The part file of one upload. Calls take turns with it, and a waiting call holds no thread.
/// Nobody keeps the file open: an idle stream would keep the space of a deleted file, outside every quota.
/// </summary>
/// <param name="isNew">Whether this process has just created the file, which then needs no check.</param>
internal sealed class UploadFile(ContentStores stores, string path, long size, bool isNew = false)
{
    private Task last = Task.CompletedTask;
    private bool isChecked = isNew;

    /// <summary>The bytes of the whole file.</summary>
    public long Size => size;

    /// <summary>False once the file is stored or deleted.</summary>
    public bool Exists => File.Exists(path);

    /// <summary>Whether the session was deleted. A new session may have its id, and its path.</summary>
    public bool IsEnded { get; set; }

    /// <summary>The append that may stage bytes. Any newer write displaces it, because a cut connection can linger.</summary>
    public object? Appender { get; set; }

    /// <summary>Runs work after all earlier work has ended.</summary>
    /// <exception cref="CallRefusedException">SESSION_UNKNOWN: the session was deleted meanwhile.</exception>
    public async Task<T> InTurn<T>(Func<Task<T>> work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref last, done.Task);
        try
        {
            return IsEnded ? throw ErrorReason.SessionUnknown.Because() : await work();
        }
        finally
        {
            done.SetResult();
        }
    }

    /// <summary>Opens the file for one piece of work on the disk's threads. Work that changes the file must be in its turn.</summary>
    /// <exception cref="CallRefusedException">PART_CONFLICT if the upload is complete, or SESSION_UNKNOWN.</exception>
    public Task<T> Use<T>(Func<PartFile, T> work, CancellationToken cancellation) => stores.Disk.Run(
        () =>
        {
            using var parts = TryOpen() ?? throw ErrorReason.PartConflict.Because("the upload is complete, or was aborted");
            return work(parts);
        },
        cancellation);

    /// <summary>Makes all recorded parts durable. It needs no turn. A file that was stored meanwhile is durable already.</summary>
    public Task Sync(CancellationToken cancellation) => stores.Disk.Run(
        () =>
        {
            using var parts = TryOpen();
            parts?.Sync();
            if (IsEnded) throw ErrorReason.SessionUnknown.Because();
        },
        cancellation);

    /// <summary>Once per process, forgets the parts that a power loss has torn. Call it in a turn.</summary>
    /// <remarks>It cannot be cancelled. A large file may take longer than a call's deadline, and the retry must not begin anew.</remarks>
    public async Task Check()
    {
        if (isChecked || !Exists) return;
        await stores.Resume(path, size, CancellationToken.None);
        isChecked = true;
    }

    private PartFile? TryOpen()
    {
        try
        {
            return new PartFile(path, size);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
