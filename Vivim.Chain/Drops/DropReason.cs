namespace Vivim.Chain.Drops;

/// <summary>Why a core has no use for a message of another node. Counter and log spell the names in kebab case.</summary>
public enum DropReason
{
    /// <summary>The receiver does not know its tip yet, recovers, or is no validator of this height.</summary>
    NotTakingPart,

    /// <summary>The message is about a height that is over, or too far ahead.</summary>
    OtherHeight,

    /// <summary>The message is about a round that is too far ahead.</summary>
    RoundTooFar,

    /// <summary>A field has a value that no honest sender gives it.</summary>
    Malformed,

    /// <summary>The signer or sender is no validator of the message's height.</summary>
    NotAValidator,

    /// <summary>Another validator proposes in this round.</summary>
    NotTheProposer,

    /// <summary>The signature does not verify.</summary>
    BadSignature,

    /// <summary>The receiver has this message already, or another one in its place. Gossip makes many of these.</summary>
    Duplicate,

    /// <summary>The block is not the block that its proposal names.</summary>
    WrongBlock,

    /// <summary>The evidence proves nothing, or has expired.</summary>
    BadEvidence,

    /// <summary>The sender has used up its share of the receiver's memory or time.</summary>
    NoRoom,

    /// <summary>The message answers no open request.</summary>
    NotAsked,

    /// <summary>The sender has lied before.</summary>
    PeerRefused,

    /// <summary>No validator has delegated to the peer that claims to speak for it.</summary>
    NotASpeaker,

    /// <summary>The delegation has expired, or one with a higher sequence number has revoked it.</summary>
    Expired,

    /// <summary>A mined header does not meet its target.</summary>
    NoWork,

    /// <summary>A mined header's time is too far ahead of the receiver's clock.</summary>
    FutureTime,

    /// <summary>The receiver lacks a mined header's parent, or has made a later block final.</summary>
    UnknownParent,

    /// <summary>The headers have less work than the receiver's branch.</summary>
    LighterBranch,

    /// <summary>The receiver's operator has chosen against the branch of these headers.</summary>
    RejectedBranch,
}
