using Vivim.Protocol.Keys;

namespace Vivim.Actors.Residents;

/// <summary>Tells who may live at this operator. It is offered from the stage Workers on. Thread-safe.</summary>
public interface IResidents
{
    /// <summary>Whether a person is a resident, or is a newcomer under the open policy. It changes nothing.</summary>
    Task<bool> MayLiveHere(Did person, CancellationToken cancellation);

    /// <summary>Lets a person store something. Under the open policy, a newcomer thereby becomes a resident.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">NOT_A_RESIDENT or RESIDENTS_LIMITED.</exception>
    Task Require(Did person, CancellationToken cancellation);

    /// <summary>Lists the present residents who came by an invitation, the earliest first.</summary>
    Task<List<Did>> ListInvited(int limit, CancellationToken cancellation);
}
