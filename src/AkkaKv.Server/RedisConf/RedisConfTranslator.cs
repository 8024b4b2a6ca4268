namespace AkkaKv.Server.RedisConf;

/// <summary>Translates the directives of a redis.conf or sentinel.conf into settings.</summary>
internal static class RedisConfTranslator
{
    /// <summary>Translates all directives of a Redis configuration into settings.</summary>
    /// <param name="directives">The directives of the redis.conf or sentinel.conf.</param>
    /// <param name="isSentinel">Whether the directives configure a sentinel.</param>
    /// <param name="isForThisProcess">Whether this process will run with the settings, rather than only print them.</param>
    public static TranslatedSettings Translate(IEnumerable<RedisDirective> directives, bool isSentinel, bool isForThisProcess = false)
    {
        var settings = new TranslatedSettings { IsForThisProcess = isForThisProcess };
        settings.SetList("akkakv.roles", [isSentinel ? "sentinel" : "data"], from: null);
        var ofServer = new ServerDirectives(settings);
        var ofSentinel = isSentinel ? new SentinelDirectives(settings) : null;
        try
        {
            foreach (RedisDirective directive in directives)
            {
                // Skip a sentinel directive without arguments: it comes from the --sentinel command-line option, which only selects sentinel mode.
                if (directive is { Name: "sentinel", Words.Count: 0 })
                {
                    continue;
                }

                if (directive.Name == "sentinel" && !isSentinel)
                {
                    settings.Refuse(directive, "sentinel directive while not in sentinel mode");
                }
                else if (ofSentinel?.Take(directive) != true)
                {
                    ofServer.Take(directive);
                }
            }
        }
        catch (RedisConfException e)
        {
            settings.Errors.Add(e);
        }
        catch (Exception e) when (settings.Errors.Count > 0 && e is IOException or UnauthorizedAccessException)
        {
            // Ignore an unreadable include file if an earlier directive already had an error, so that the earlier error is the one reported.
        }

        if (ofSentinel is null)
        {
            ofServer.End();
        }
        else
        {
            ofSentinel.End();
        }

        return settings;
    }
}
