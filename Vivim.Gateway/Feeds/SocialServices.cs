using Vivim.Gateway.Content;

namespace Vivim.Gateway.Feeds;

/// <summary>The faces of the social part: feeds, and the content that they show.</summary>
internal static class SocialServices
{
    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGrpcService<SocialService>();
        app.MapGrpcService<PeopleService>();
        app.MapGrpcService<FriendsService>();
        ContentServices.Map(app);
    }
}
