namespace Vivim.Actors.Serialization;

/// <summary>The ids of all VIVIM serializers. Journals store these ids, so they must never change.</summary>
public enum SerializerId
{
    Chain = 7401,
    Workers = 7402,
    Entities = 7403,
    Supervision = 7410,
    Bus = 7420,
    Peers = 7430,
    Logs = 7450,
    Agents = 7460,
    Autonomy = 7461,
    Messages = 7470,
    Chat = 7480,

    /// <summary>The first id for parts that do not ship with the node.</summary>
    FirstUnlisted = 7900,
}
