using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>What an operation has found, for the user.</summary>
public sealed class SyncReport
{
    /// <summary>The messages that are new to this device, or that have changed, oldest first.</summary>
    public List<SocialMessage> Changed { get; } = [];

    /// <summary>Why entries were refused, and what could not be done.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>
    /// The number of messages that were not encrypted to this device, and that the archive has not brought.
    /// </summary>
    public int Unreadable { get; internal set; }

    /// <summary>The store's last change at the end of the operation.</summary>
    internal long LastChange { get; set; }
}
