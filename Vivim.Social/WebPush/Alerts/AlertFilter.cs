using Vivim.Actors.Residents;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Social.WebPush.Alerts;

/// <summary>Decides whether a person wants an alert now. Thread-safe.</summary>
internal sealed class AlertFilter(ISocialReader social, IResidents residents)
{
    private static readonly string InvitationName = KebabCase.Of($"{NotificationKind.CircleInvitation}");

    /// <summary>Whether a preference turns an alert off.</summary>
    public static bool Forbids(Preference preference, Alert alert) => preference.Kind switch
    {
        PreferenceKind.Push => preference.Name == alert.Switch || preference.Name == alert.Chat,
        PreferenceKind.Block => preference.Name == alert.Sender,

        // To mute a person hides their posts and notifications, and leaves their chat as it is.
        PreferenceKind.Mute =>
            preference.Name == alert.Sender && alert.Kind is not (AlertKind.Message or AlertKind.Call),
        PreferenceKind.Notify => preference.Name == InvitationName && alert.Kind == AlertKind.Invitation,
        _ => false,
    };

    public async Task<bool> IsWanted(string person, Alert alert, CancellationToken cancellation)
    {
        var did = Did.Parse(person);
        var chosen = await social.ListPreferences(new Reader(did, WebPushPart.Origin), cancellation);
        return !chosen.Exists(preference => Forbids(preference, alert)) && await residents.MayLiveHere(did, cancellation);
    }
}
