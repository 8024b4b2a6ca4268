using System.Runtime.Serialization;
using AkkaKv.Actors.Messages;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Remoting;

public sealed class Level1MessageReaderTests : IDisposable
{
    /// <summary>Messages as e796840 has serialised them: the serializer's id, the manifest, the form of level 1, and that of the schema.</summary>
    private const string Recorded = """
        7001 node-announcement/1 AQdnYXRld2F5AWgBAAAAAAAAAAAAChYKB2dhdGV3YXkSBQoBaBABUAJYAWAB ChYKB2dhdGV3YXkSBQoBaBABUAJYAWAB
        7001 node-announcement/2 AgRkYXRhCHNlbnRpbmVsAWgBAAAAAWkBbQUAAAAAAAAAB3BlbmRpbmcBAW0DAAAAAQQAAAAAAAAAAAF6CkMKBGRhdGEKCHNlbnRpbmVsEgUKAWgQARoBaSIBbSkFAAAAAAAAADIHcGVuZGluZzoJCgFtEAMYASAESgF6UAJYAWAB CkMKBGRhdGEKCHNlbnRpbmVsEgUKAWgQARoBaSIBbSkFAAAAAAAAADIHcGVuZGluZzoJCgFtEAMYASAESgF6UAJYAWAB
        7001 data-node-status/1 AWgBAAAAAXIAAWcCAAAAAQMAAAAAAAAABAAAAAABcQFuAAAAAAAAAAABehIiCgUKAWgQARIBciIFCgFnEAIoATADOARIAVoBcWIBbnIBeg== EiIKBQoBaBABEgFyIgUKAWcQAigBMAM4BEgBWgFxYgFucgF6
        7001 keyspace-at-work/1 AWgBAAAAAXICAAAAAAAAAA== GgwKBQoBaBABEgFyGAI=
        7001 master-changed/1 AW0BaAEAAAACAAAAAAAAAAdwZW5kaW5n IhUKAW0SBQoBaBABGAIiB3BlbmRpbmc=
        7001 master-leaves/1 AW0= KgFt
        7001 sentinel-view-asked/1 AwAAAA== +AED
        7001 sentinel-view/1 AgAAAKuuBQA= ggIIAgAAAKuuBQA=
        7001 membership-asked/1 AQAAAAE= 4gEHDQEAAAAQAQ==
        7001 other-cluster/1 AgAAAAEAAAABYQMAAAA= 6gEMCAEQAhoBYSUDAAAA
        7001 members-reached/1 AgAAAAEAAAD+//// 8gEKCggBAAAA/v///w==
        7002 sentinel-hello/3 AW0BcwFoBwAAAAEAAAAAAAAAAWgHAAAAAgAAAAAAAAABAWwDAAAAAAAAAAIEAAAAAAAAAAAAAAAAAQAAAAFoBwAAAAFl Yi8KBgoBbRIBcxIFCgFoEAcYASIFCgFoEAcoAjABOgFsQANIAlAEYgFlagUKAWgQBw==
        7002 sentinel-hello/4 AW0BcwFoBwAAAAEAAAAAAAAAAWgHAAAAAgAAAAAAAAABAWwDAAAAAAAAAAIEAAAAAAAAAAAAAAAAAQAAAAFoBwAAAAUAAAAAAAAAAW8BAWU= YjcKBgoBbRIBcxIFCgFoEAcYASIFCgFoEAcoAjABOgFsQANIAlAEYgFlagUKAWgQB3AFegFvgAEB
        7002 candidacy-notice/1 AW0Bcw== agYKAW0SAXM=
        7002 replica-forgotten/1 AW0BcwFoBwAAAA== ggEPCgYKAW0SAXMSBQoBaBAH
        7002 vote-request/2 AW0BcwEAAAAAAAAAAgAAAAAAAAAB cg4KBgoBbRIBcxABGAIgAQ==
        7002 vote-reply/1 AW0BcwEAAAAAAAAAAWwCAAAAAAAAAA== eg8KBgoBbRIBcxABGgFsIAI=
        7003 lease-request/1 AW0BcgEAAAACAAAAAAAAAAFoBwAAAAE= QhUKCAoBbRIBchgBEAIaBQoBaBAHIAE=
        7003 lease-request/2 AW0BcgEAAAACAAAAAAAAAAFoBwAAAAEDAAAAAAAAAAEBYgdwZW5kaW5n QiUKCAoBbRIBchgBEAIaBQoBaBAHIAEoAzABOgFiQgdwZW5kaW5n
        7003 lease-grant/1 AW0BcgEAAAACAAAAAAAAAAFzAwAAAAAAAAAEAAAA ShMKCAoBbRIBchgBEAIaAXMgAygE
        7003 lease-grant/2 AW0BcgEAAAACAAAAAAAAAAFzAwAAAAAAAAAEAAAABQAAAAAAAAAB ShcKCAoBbRIBchgBEAIaAXMgAygEMAU4AQ==
        7003 lease-grant/3 AW0BcgEAAAACAAAAAAAAAAFzAwAAAAAAAAAEAAAAAAAAAAAAAAAABgAAAAAAAAA= ShUKCAoBbRIBchgBEAIaAXMgAygEQAY=
        7003 lease-returned/1 AW0BcgEAAAA= UggKAW0SAXIYAQ==
        7003 handover-request/1 AW0BcgEAAAA= WgoKCAoBbRIBchgB
        7003 handover-request/2 AW0BcgEAAAA= WgwKCAoBbRIBchgBEAE=
        """;

    private readonly TestNodeActorSystem _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void What_the_last_release_sends_without_a_level_is_read_with_all_its_fields() =>
        Assert.All(Recorded.Split('\n', StringSplitOptions.TrimEntries).Select(line => line.Split(' ')), words =>
        {
            var message = _node.Sys.Serialization.Deserialize(Convert.FromBase64String(words[2]), int.Parse(words[0], null), words[1]);
            Assert.Equal(words[3], Convert.ToBase64String(MessageSerializer.Write(message)));
        });

    [Fact]
    public void A_message_about_shards_is_dropped_with_advice() =>
        Assert.Contains(
            "finish the upgrade", Assert.Throws<SerializationException>(() => _node.Sys.Serialization.Deserialize([], 7001, "shards-told/1")).Message);
}
