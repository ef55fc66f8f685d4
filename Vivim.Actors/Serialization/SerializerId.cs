namespace Vivim.Actors.Serialization;

/// <summary>The ids of all serializers of VIVIM. Journals keep them, so an id is for ever.</summary>
public enum SerializerId
{
    Chain = 7401,
    Workers = 7402,
    Entities = 7403,
    Supervision = 7410,
    Bus = 7420,
    Peers = 7430,
    Logs = 7450,

    /// <summary>Parts that do not ship with the node take ids from here on.</summary>
    FirstUnlisted = 7900,
}
