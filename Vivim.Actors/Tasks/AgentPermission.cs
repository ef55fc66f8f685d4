namespace Vivim.Actors.Tasks;

/// <summary>Whether an agent may do something to a worker. The numbers are on the wire.</summary>
public enum AgentPermission
{
    Never = 1,
    WithApproval = 2,
    Alone = 3,
}
