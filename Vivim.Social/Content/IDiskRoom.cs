using Vivim.Protocol.Errors;

namespace Vivim.Social.Content;

/// <summary>Keeps the last free bytes of the data folder's disk for the chain, for other parts.</summary>
public interface IDiskRoom
{
    /// <summary>Checks that so many more bytes may be stored.</summary>
    /// <exception cref="CallRefusedException">DISK_FULL.</exception>
    void RequireRoom(long bytes);
}
